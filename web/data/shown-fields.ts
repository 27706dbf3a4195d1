/** Which values of an entity its table and its page show, in which order and under which names. */
import type { EntityType, Property } from './entity-types.ts';

type Values = Readonly<Record<string, unknown>>;

export interface ShownProperty {
  readonly heading: string;
  readonly description: string | null;
  readonly property: Property;
  readonly valueIn: (entity: Values) => unknown;
  /** The value tells of a failure. */
  readonly isProblem?: boolean;
}

/** `jobType`: the name of the built-in type of jobs. All other types are shown as they are declared. */
export function shownProperties(
  { type, properties }: Pick<EntityType, 'type' | 'properties'>,
  jobType: string | null,
): readonly ShownProperty[] {
  const declared = properties.map((property) => ({
    heading: property.name,
    description: property.description,
    property,
    valueIn: (entity: Values) => entity[property.name],
  }));
  if (type !== jobType) return declared;
  const known = Object.entries(ofJobs).flatMap(([name, changed]) =>
    declared.filter(({ heading }) => heading === name).map((each) => ({ ...each, ...changed })),
  );
  return [...known, ...declared.filter(({ heading }) => !Object.hasOwn(ofJobs, heading))];
}

/** The first properties of a job. Failures come early, and `schedule` and `times` get the names that authors of functions know. */
const ofJobs: Readonly<Record<string, Partial<ShownProperty>>> = {
  function: {},
  failures: { isProblem: true },
  error: { isProblem: true },
  at: {},
  times: { heading: 'schedule', description: 'The cron expression of work at set times. The API calls it `times`.' },
  schedule: {
    heading: 'key',
    description: 'The key that `later` was given. The API has it in `schedule`, after `#` and the function.',
    valueIn: ({ schedule }) => (typeof schedule === 'string' ? (/^#\S+ (.*)/.exec(schedule)?.[1] ?? null) : null),
  },
};
