import { v1 } from "../api/http";
import type { Limits } from "../api/me";
import type { Version } from "../api/version";
import { formatBytes, formatCount, sentence } from "../lib/format";
import { useList } from "../state/load";
import { accessText } from "../text/access";
import { usageText } from "../text/usage";
import { Checkbox, Edit, Input, Select, type Values } from "../widgets/form";
import { ListCard } from "../widgets/list";

interface Rule {
  grantee?: string;
  limits: Limits;
}

const FIELDS = Object.entries(usageText.fields) as [Exclude<keyof Limits, "strict_warnings">, string][];
const GB = 1e9;
const unitOf = (field: string) => (field.includes("bytes") ? GB : 1);

export function describeLimits(limits: Limits): string {
  return FIELDS.filter(([field]) => limits[field])
    .map(([field, words]) => `${(unitOf(field) === GB ? formatBytes : formatCount)(limits[field]!)} ${words}`)
    .concat(limits.strict_warnings ? [usageText.strictInShort] : [])
    .join(", ");
}

function Fields({ limits = {} }: { limits?: Limits }) {
  return (
    <>
      <p class="muted">{usageText.howLimitsApply}</p>
      {FIELDS.map(([field, words]) => (
        <Input
          type="number"
          min={0}
          fractions={unitOf(field) === GB || field === "requests_per_second"}
          name={field}
          label={unitOf(field) === GB ? `GB ${words}` : sentence(words)}
          value={limits[field] ? String(limits[field] / unitOf(field)) : ""}
        />
      ))}
      <Checkbox name="strict" label={usageText.strict} on={limits.strict_warnings} />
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
  return <Select name="grantee" label={usageText.userOrRole} value="" choices={choices} />;
}

const limitsOf = (rules: Rule[], grantee: string) => rules.find((rule) => rule.grantee === grantee)?.limits;

export function LimitRules() {
  const path = v1`/limits`;
  const all = useList<Rule>(path);
  const rules = all.data?.filter((rule) => rule.grantee);

  async function save({ grantee, ...values }: Values, { stored, write }: Version<Rule[]>) {
    const entered = Object.fromEntries(FIELDS.map(([field]) => [field, parseLimit(field, values[field])]));
    await write({ grantee, limits: { ...limitsOf(stored, grantee), ...entered, strict_warnings: !!values.strict } });
    all.reload();
  }

  return (
    <ListCard
      label={usageText.limits}
      value={{ ...all, data: rules }}
      empty={usageText.noLimits}
      tools={
        <Edit<Rule[]> primary list verb={usageText.setLimits} path={path} save={save}>
          {(stored) => (
            <>
              <Grantees except={stored} />
              <Fields />
            </>
          )}
        </Edit>
      }
      columns={[
        [usageText.userOrRole, (rule) => rule.grantee],
        [usageText.limits, (rule) => describeLimits(rule.limits)],
      ]}
      actions={({ grantee = "" }) => (
        <Edit<Rule[]>
          list
          verb={accessText.change}
          title={grantee}
          path={path}
          save={(values, version) => save({ ...values, grantee }, version)}
        >
          {(stored) => <Fields limits={limitsOf(stored, grantee)} />}
        </Edit>
      )}
    />
  );
}
