package definitions

import "cmp"

// zoneOf returns the time zone of a definition that records the platform's when it is made, or nil.
func zoneOf(d definition) *string {
	switch d := d.(type) {
	case *endpoint:
		return &d.Zone
	case *schedule:
		return &d.TimeZone
	case *view:
		if d.Definer {
			return &d.TimeZone
		}
	case *materializedView:
		return &d.TimeZone
	case *release:
		return &d.TimeZone
	}
	return nil
}

// nameZones spells UTC out where the platform has another zone, which a copy of the definition would otherwise get.
func nameZones(live set) {
	settings, _ := live.counterpart(&object{definition: &platformSettings{}}).(*platformSettings)
	if settings == nil || settings.TimeZone == "" {
		return
	}
	for _, o := range live {
		if zone := zoneOf(o.definition); zone != nil {
			*zone = cmp.Or(*zone, "UTC")
		}
	}
}

// keepZones gives a declared definition without a zone the one that it has in the cluster.
func keepZones(declared, live set) {
	for _, o := range declared {
		if zone, stored := zoneOf(o.definition), zoneOf(live.counterpart(o)); zone != nil && stored != nil {
			*zone = cmp.Or(*zone, *stored)
		}
	}
}
