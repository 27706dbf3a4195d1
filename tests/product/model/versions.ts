/** The versions of a schema, and what each of them reads of a graph that an earlier one has stored. */
import { fieldOf, fieldsOf, isOf, shades, type App, type Property, type Value } from './app.ts';
import { Graph, type Entity } from './graph.ts';

export interface Version {
  readonly app: App;
  /** The types, properties, fields, stated associations and enum values that have another name in the schema. */
  readonly renamings: Readonly<Record<string, 'with @was' | 'without @was' | undefined>>;
}

export const firstVersion = (app: App): Version => ({ app, renamings: {} });

/** What an enum value reads as if the enum lacks it. */
const unknownShade = 'FORMER';

/** Whether a name no longer shows what was stored under it. */
export function isCutOff({ app, renamings }: Version, name: string): boolean {
  const isCut = (each: string): boolean => renamings[each] === 'without @was';
  const ends = app.fields.filter((field) => field.name === name || field.inverse === name);
  if (ends.length === 0) return isCut(name);
  // Nothing is stored under the name of a field that states the name of its association, or has `of`.
  return ends.some(({ name: own, inverse, spelling, association, type, to }) => {
    const isDerived = spelling === 'short' || (spelling === 'of' && own === inverse);
    return isCut(type) || isCut(to) || (spelling === undefined ? isCut(association) : isDerived && isCut(own));
  });
}

/** The stored graph as a version reads it. */
export function graphOf(version: Version, stored: Graph): Graph {
  const { app } = version;
  const graph = new Graph(app, stored.entities);
  for (const { tag, type, values, ends } of graph.all()) {
    const declared = app.types.find(({ name }) => name === type);
    if (declared === undefined || isCutOff(version, type)) graph.entities.delete(tag);
    for (const property of declared?.properties ?? [])
      values[property.name] = valueOf(version, property, values[property.name] ?? null);
    for (const field of Object.keys(ends))
      if (app.fields.every(({ name }) => name !== field) || isCutOff(version, field)) ends[field] = [];
  }
  return graph;
}

function valueOf(version: Version, { name, kind }: Property, stored: Value): Value {
  if (stored === null || isCutOff(version, name)) return null;
  if (kind !== 'Shade') return kind === 'String' ? String(stored) : stored;
  return shades.includes(String(stored)) && !isCutOff(version, String(stored)) ? stored : unknownShade;
}

/** Whether a query for some field of a stored entity would fail. */
export function hasUnreadable(graph: Graph): boolean {
  const lacks = (entity: Entity, { name, isRequired }: Property): boolean =>
    entity.values[name] === unknownShade || (isRequired === true && graph.value(entity, name) === null);
  return graph.app.types.some(({ name: type, properties }) =>
    graph
      .all(type)
      .some(
        (entity) =>
          properties.some((property) => lacks(entity, property)) ||
          fieldsOf(graph.app, type).some(({ name, isRequired }) => isRequired && graph.ends(entity, name).length === 0),
      ),
  );
}

/** Whether a declared field leads to stored entities of a type that is renamed without `@was`. Rules still follow it. */
export function leadsToFormerType(version: Version, stored: Graph): boolean {
  const isFormer = ({ type }: Entity): boolean => isCutOff(version, type);
  return version.app.fields.some(({ type, name }) =>
    stored.all(type).some((entity) => !isFormer(entity) && stored.storedEnds(entity, name).some(isFormer)),
  );
}

/** A field of a type, and the stored property or field that a `@was` at it names. */
export interface Adoption {
  readonly type: string;
  readonly name: string;
  readonly former: string;
}

/** The stored graph as a version reads it after this `@was`. */
export function graphWith({ type, name, former }: Adoption, version: Version, stored: Graph): Graph {
  const graph = graphOf(version, stored);
  const field = graph.app.fields.find((each) => each.name === name);
  for (const { tag, type: own, values, ends } of graph.all()) {
    const old = stored.entities.get(tag);
    if (field === undefined && isOf(graph.app, own, type)) values[name] = old?.values[former] ?? null;
    if (field === undefined) continue;
    ends[name] = old?.ends[former] ?? [];
    ends[field.inverse] = old?.ends[fieldOf(stored.app, former).inverse] ?? [];
  }
  return graph;
}
