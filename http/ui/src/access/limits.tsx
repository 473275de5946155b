import { call, v1 } from "../api/http";
import type { Limits } from "../api/me";
import { formatBytes, formatCount, sentence } from "../lib/format";
import { useList } from "../state/load";
import { t } from "../text/en";
import { Confirm, Input, Select, type Values } from "../widgets/form";
import { ListCard } from "../widgets/list";

interface Rule {
  grantee?: string;
  limits: Limits;
}

const FIELDS = Object.entries(t.usage.fields) as [keyof Limits, string][];
const GB = 1e9;
const unitOf = (field: string) => (field.includes("bytes") ? GB : 1);

export function describeLimits(limits: Limits): string {
  return FIELDS.filter(([field]) => limits[field])
    .map(([field, words]) => `${(unitOf(field) === GB ? formatBytes : formatCount)(limits[field]!)} ${words}`)
    .join(", ");
}

function Fields({ limits = {} }: { limits?: Limits }) {
  return (
    <>
      <p class="muted">{t.usage.howLimitsApply}</p>
      {FIELDS.map(([field, words]) => (
        <Input
          type="number"
          name={field}
          label={unitOf(field) === GB ? `GB ${words}` : sentence(words)}
          value={limits[field] ? String(limits[field] / unitOf(field)) : ""}
        />
      ))}
    </>
  );
}

/** Never rounds to 0, which would remove the limit. */
function parseLimit(field: string, text: string): number {
  const amount = Number(text) * unitOf(field);
  return Math.round(amount) || Math.sign(amount);
}

function Grantees({ except }: { except: Rule[] }) {
  const [roles, users] = [useList<{ name: string }>(v1`/roles`), useList<{ name: string }>(v1`/users`)];
  const names = [...(roles.data ?? []), ...(users.data ?? [])].map(({ name }) => name);
  const choices = names.filter((name) => !except.some((rule) => rule.grantee === name));
  return <Select name="grantee" label={t.usage.userOrRole} value="" choices={choices} />;
}

export function LimitRules() {
  const all = useList<Rule>(v1`/limits`);
  const rules = all.data?.filter((rule) => rule.grantee);

  async function save({ grantee, limits }: Rule, values: Values) {
    const entered = Object.fromEntries(FIELDS.map(([field]) => [field, parseLimit(field, values[field])]));
    await call("PUT", v1`/limits`, { body: { grantee, limits: { ...limits, ...entered } } });
    all.reload();
  }

  return (
    <ListCard
      label={t.usage.limits}
      value={{ ...all, data: rules }}
      empty={t.usage.noLimits}
      tools={
        rules && (
          <Confirm
            primary
            verb={t.usage.setLimits}
            run={(values) => save({ grantee: values.grantee, limits: {} }, values)}
          >
            <Grantees except={rules} />
            <Fields />
          </Confirm>
        )
      }
      columns={[
        [t.usage.userOrRole, (rule) => rule.grantee],
        [t.usage.limits, (rule) => describeLimits(rule.limits)],
      ]}
      actions={(rule) => (
        <Confirm verb={t.access.change} title={rule.grantee} run={(values) => save(rule, values)}>
          <Fields limits={rule.limits} />
        </Confirm>
      )}
    />
  );
}
