import type { EntityType, Property } from './entity-types.ts';

interface ShownProperty {
  readonly property: Property;
  /** The value tells of a failure. */
  readonly isProblem: boolean;
}

const problemsOfJobs = ['failures', 'error'];
const firstOfJobs = ['function', ...problemsOfJobs, 'at', 'schedule', 'times'];

/**
 * The properties of an entity in the order of its table and its page. Jobs show their failures early; `jobType` is the name of their type.
 * Names and values are always those of the API, which filters and forms use too.
 */
export function shownProperties(
  { type, properties }: Pick<EntityType, 'type' | 'properties'>,
  jobType: string | null,
): readonly ShownProperty[] {
  const first = type === jobType ? firstOfJobs.flatMap((name) => properties.filter((each) => each.name === name)) : [];
  return [...new Set([...first, ...properties])].map((property) => ({
    property,
    isProblem: type === jobType && problemsOfJobs.includes(property.name),
  }));
}
