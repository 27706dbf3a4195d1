// What a filter bar offers: conditions and orders.
import { statuses } from './app-schema.ts';
import type { Chance } from './chance.ts';
import { circles, isMe, isMyFriend } from './circles.ts';
import type { Level } from './draw-app.ts';
import { idOf, type Visit } from './draw-list.ts';
import { dateOf, days } from './draw-tenant.ts';

type Conditions = Readonly<Record<string, (visit: Visit) => object>>;

const colleague = ({ values, focus }: Visit): object => ({ id: { eq: idOf(values.oneOf(focus.team)) } });
const someTags = ({ values, tenant }: Visit): object => ({ id: { in: values.someOf(tenant.tags, 2).map(idOf) } });

const ofAllLevels: Conditions = {
  'an equal status': ({ values }) => ({ status: { eq: values.oneOf(statuses) } }),
  'one of several statuses': ({ values }) => ({ status: { in: values.someOf(statuses, 4) } }),
  'one of several priorities': ({ values }) => ({ priority: { in: [values.below(2), 2 + values.below(3)] } }),
  'a range of amounts': ({ values }) => ({ amount: { gte: values.below(400), lt: 500 + values.below(500) } }),
  'due before a day': ({ values }) => ({ dueAt: { lt: dateOf(values.below(days)) } }),
  'created since a day': ({ values }) => ({ createdAt: { gte: dateOf(values.below(days)) } }),
  'an assignee': (visit) => ({ assignee: colleague(visit) }),
  'no assignee': () => ({ assignee: null }),
  'owned by me': () => ({ owner: isMe }),
  ...Object.fromEntries(Object.entries(circles).map(([name, owner]) => [`owned by ${name}`, () => ({ owner })])),
  'mine or urgent': ({ values }) => ({ or: [{ assignee: isMe }, { priority: { gte: 3 + values.below(2) } }] }),
  'not a status': ({ values }) => ({ not: { status: { eq: values.oneOf(statuses) } } }),
};

const ofItems: Conditions = {
  ...ofAllLevels,
  'a tag': ({ values, tenant }) => ({ tags: { some: { id: { eq: idOf(values.oneOf(tenant.tags)) } } } }),
  'one of several tags': (visit) => ({ tags: { some: someTags(visit) } }),
  'none of several tags': (visit) => ({ tags: { none: someTags(visit) } }),
  'watched by me': () => ({ watchers: { some: isMe } }),
  'watched by my friends': () => ({ watchers: { some: isMyFriend } }),
};

const orders = [
  [],
  [],
  [{ createdAt: 'ASC' }],
  [{ updatedAt: 'DESC' }],
  [{ priority: 'DESC' }, { createdAt: 'DESC' }],
  [{ dueAt: 'ASC' }],
  [{ amount: 'DESC' }],
  [{ title: 'ASC' }],
] as const;

export interface Filter {
  readonly names: readonly string[];
  readonly conditions: readonly object[];
  /** `orderBy`, and then `thenBy`. */
  readonly order: readonly object[];
}

export function drawFilter(visit: Visit, { kind }: Level, form: Chance): Filter {
  const offered = Object.entries(kind === 'item' ? ofItems : ofAllLevels);
  const chosen = form.someOf(offered, form.oneOf([0, 1, 1, 2, 2, 3]));
  return {
    names: chosen.map(([name]) => name),
    conditions: chosen.map(([, draw]) => draw(visit)),
    order: form.oneOf(orders),
  };
}

/** All conditions in one `where`, as a client would write them: side by side, unless two are about the same field. */
export function whereOf(conditions: readonly object[]): object {
  const fields = conditions.flatMap((condition) => Object.entries(condition));
  const merged = Object.fromEntries(fields);
  return Object.keys(merged).length === fields.length ? merged : { and: conditions };
}
