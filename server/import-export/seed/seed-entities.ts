import type { DeclaredAssociation, DeclaredProperty } from '#schema/generated/server.ts';
import { jsonIn, type PropertyValue } from '#server/import-export/formats/cell-values.ts';
import { FormatError } from '#server/import-export/formats/format-error.ts';
import { plain } from '#server/import-export/formats/columns.ts';
import { isComment, type JsonObject, type LocatedJson } from './located-json.ts';
import { isObject, stringOrJson } from '#server/import-export/formats/json-values.ts';
import { describe, inverseOf, SeedConflicts, type StatedLink } from './seed-conflicts.ts';
import { uniqueNamesOf, type DeclaredType } from './declared-entities.ts';
import { endsIn, filesMember, isOfCluster, itemsIn, entityParts, type SeedItem } from './seed-forms.ts';
import type { SeedEntity, Values } from './seed-types.ts';
import { inLine, SeedValues } from './seed-values.ts';

export interface SeedFile extends LocatedJson {
  readonly file: string;
  readonly types: readonly DeclaredType[];
  readonly maySetCreatedAt: boolean;
  /** The type of the entities in a plain list, as the user names it. */
  readonly type?: string | undefined;
}

type Member = readonly [name: string, value: unknown];

/** The creation times of each type are read like a property of it. */
const creationTime = { name: 'createdAt', type: 'DateTime', values: null, isList: false };

/**
 * Reads the entities of a file. Like an import, it reads twice: the first reading learns what the values mean.
 * Throws FormatError, with the line, if the declared types do not take something.
 */
export function readSeed(file: SeedFile) {
  const values = new SeedValues();
  new SeedReader(file, values).read();
  values.endFirstReading();
  const { entities, links, conflicts } = new SeedReader(file, values).read();
  for (const entity of entities) conflicts.preferFields(entity);
  for (const link of conflicts.withSameProperties(conflicts.withOneEnd(links))) join(link);
  return { entities, leftOut: conflicts.leftOut, doubts: [...values.doubts, ...conflicts.notes] };
}

class SeedReader {
  readonly #file: SeedFile;
  readonly #values: SeedValues;
  readonly #entities: SeedEntity[] = [];
  /** The entities by their types and names. An id in the file is a name, and so is each unique value. */
  readonly #named = new Map<string, SeedEntity>();
  /** The entities that the file lists at the top, and not only within others. */
  readonly #listed = new Set<SeedEntity>();
  /** Each makes a link to an entity that is given by name. They run last, since the entity may stand further below. */
  readonly #references: (() => StatedLink)[] = [];
  readonly #links: StatedLink[] = [];
  readonly #conflicts = new SeedConflicts();

  constructor(file: SeedFile, values: SeedValues) {
    this.#file = file;
    this.#values = values;
  }

  read() {
    const { value } = this.#file;
    if (Array.isArray(value)) this.#readList(value);
    else if (isObject(value)) this.#readGroups(value);
    else refuse(1, 'expected the entities of each type, such as { "User": [{ … }] }');
    for (const resolve of this.#references) this.#links.push(resolve());
    return { entities: this.#entities, links: this.#links, conflicts: this.#conflicts };
  }

  #readGroups(value: JsonObject): void {
    const { lines } = this.#file;
    // Firestore has the lists in a member of their own.
    const { __collections__: collections, [filesMember]: _, ...others } = value;
    if (isObject(collections)) for (const name of Object.keys(others)) this.#conflicts.leaveOut(name);
    for (const [name, group] of Object.entries(isObject(collections) ? collections : others)) {
      if (isComment(name) && !(/^comment$/i.test(name) && this.#typeNamed(name) && typeof group === 'object')) {
        this.#conflicts.leaveOut(name);
        continue;
      }
      const line = (isObject(group) ? lines.get(group) : undefined) ?? lines.get(value) ?? 1;
      const type = this.#typeNamed(name) ?? refuse(line, this.#noType(name));
      const items = itemsIn(group) ?? refuse(line, `${name} must be a list of entities: [{ … }]`);
      for (const item of items) this.#add(type, item, lines.get(item.fields) ?? line);
    }
  }

  /** The entities name their types, or all have that of `--type` or of the file: `tools.json`, or `tools_rows.json` as Supabase calls it. */
  #readList(items: readonly unknown[]): void {
    const { file, type: given, lines } = this.#file;
    const ofAll = this.#typeNamed(given ?? file.replace(/^.*[\\/]|(?:_rows)?\.\w+(?:\.gz|\.zstd?)?$/gi, ''));
    if (given !== undefined && ofAll === undefined) throw new FormatError(this.#noType(given));
    for (const fields of items) {
      if (!isObject(fields)) refuse(1, 'the list must hold objects');
      const line = lines.get(fields) ?? 1;
      const { type: named } = entityParts(fields, () => false);
      const type = (named === null ? undefined : this.#typeNamed(named)) ?? ofAll;
      const advice = 'write the entities as { "TYPE": [ … ] }, add "type": "TYPE" to each, or give --type TYPE';
      this.#add(type ?? refuse(line, `of which type is it? ${advice}`), { fields }, line);
    }
  }

  #add(type: DeclaredType, { name, fields }: SeedItem, line: number, isNested = false): SeedEntity {
    const { id, type: named, unused, values } = entityParts(fields, (field) => fieldsOf(type).includes(field));
    for (const member of unused) this.#conflicts.leaveOut(member);
    if (named !== null && this.#typeNamed(named) !== type) this.#conflicts.leaveOut('type');
    const further: Values = new Map();
    const links: (readonly [DeclaredAssociation, unknown])[] = [];
    const creationTimes: unknown[] = [];
    // Supabase numbers the rows in `idx`, and writes the values of JSON columns as strings.
    const isOfSupabase = Number.isInteger(fields['idx']) && propertyNamed(type, 'idx') === undefined;
    const members = values.flatMap(([field, value]): readonly Member[] => {
      const isJson = isOfSupabase && propertyNamed(type, field)?.type === 'JSON';
      if (!isCommentIn([type], field))
        return [[field, isJson ? inLine({ name: field, line }, () => unquotedJson(value)) : value]];
      this.#conflicts.leaveOut(field);
      return [];
    });
    const { properties, others } = this.#readProperties(type, members, line);
    for (const [field, value] of others) {
      if (field === 'properties' && isObject(value))
        for (const [name, each] of Object.entries(value)) further.set(name, each as PropertyValue | null);
      else if (this.#file.maySetCreatedAt && plain(field) === 'createdat') creationTimes.push(value);
      else if (isOfSupabase && field === 'idx') this.#conflicts.leaveOut(field);
      else {
        const association = this.#associationOf(type, field, line);
        if (association !== null) links.push([association, value]);
      }
    }
    const [key] = uniqueNamesOf(type);
    if (key !== undefined && name !== undefined && !properties.has(key)) properties.set(key, name);
    const names = [name, id].filter((each) => typeof each === 'string');
    const entity = this.#register({ type, line, isMentioned: false, properties, further, links: [] }, names, isNested);
    for (const time of creationTimes) this.#setCreatedAt(entity, time, line);
    for (const [association, value] of links) this.#link(entity, association, value, line);
    return entity;
  }

  /** Exports repeat an entity wherever it is nested. At the top, a second one is a mistake. */
  #register(entity: SeedEntity, names: readonly string[], isNested: boolean): SeedEntity {
    const { type, properties, line } = entity;
    const values = uniqueNamesOf(type)
      .flatMap((name) => properties.get(name) ?? [])
      .map(stringOrJson);
    const lookupKeys = [...names, ...values].map((name) => lookupKeyOf(type.type, name));
    const known = lookupKeys.map((lookupKey) => this.#named.get(lookupKey)).find((each) => each !== undefined);
    if (known !== undefined && !isNested && this.#listed.has(known))
      refuse(line, `${type.type} ${[...values, ...names][0]} occurs twice, first in line ${known.line}`);
    if (known === undefined) this.#entities.push(entity);
    else {
      const place = { line, of: describe(known) };
      this.#conflicts.merge(known.properties, properties, place);
      this.#conflicts.merge(known.further, entity.further, place);
    }
    for (const lookupKey of lookupKeys) this.#named.set(lookupKey, known ?? entity);
    if (!isNested) this.#listed.add(known ?? entity);
    return known ?? entity;
  }

  #setCreatedAt(entity: SeedEntity, given: unknown, line: number): void {
    const kept = this.#values.read(entity.type.type, creationTime, given, line);
    if (typeof kept !== 'string') return;
    this.#conflicts.compare('createdAt', { kept, lost: entity.createdAt ?? kept }, { line, of: describe(entity) });
    entity.createdAt = kept;
  }

  /** Tables call the association `owner` also `ownerId` or `owner_id`. Null: the cluster sets the field. */
  #associationOf(type: DeclaredType, field: string, line: number): DeclaredAssociation | null {
    const named = (name: string) => namedIn(type.associations, name, (each) => each.field);
    const found = named(field) ?? named(field.replace(/_?ids?$/i, ''));
    if (found !== undefined) return found;
    // A file that was saved from a query has the computed properties.
    if (!isOfCluster(field) && !type.properties.some(({ name }) => name === field)) {
      const fields = fieldsOf(type).join(', ');
      refuse(line, `${type.type} has no field ${field}. It has ${fields}`);
    }
    this.#conflicts.leaveOut(field);
    return null;
  }

  #link(from: SeedEntity, association: DeclaredAssociation, value: unknown, line: number): void {
    const { field, isList } = association;
    const ends = endsIn(value, isList);
    if (!isList && ends.length > 1) refuse(line, `${field}: a ${from.type.type} can have only one`);
    for (const end of ends) {
      const { name, fields } = typeof end === 'string' ? { name: end, fields: {} } : end;
      const ofEnd = this.#file.lines.get(fields) ?? line;
      const { properties, others } = this.#readProperties(association, Object.entries(fields), ofEnd);
      const link = { from, association, properties, line: ofEnd };
      const own = Object.fromEntries(others);
      const parts = entityParts(own, () => false);
      const targets = this.#targetsOf(association);
      if ('$existing' in fields) {
        const to = this.#existing(this.#typeAt(association, parts.type, ofEnd), fields, ofEnd);
        for (const [member] of parts.values)
          if (member !== '$existing' && member !== 'createdAt') this.#conflicts.leaveOut(member);
        this.#links.push({ ...link, to });
      } else if (parts.values.some(([each]) => !isCommentIn(targets, each))) {
        const type = this.#typeAt(association, parts.type, ofEnd);
        this.#links.push({ ...link, to: this.#add(type, { name, fields: own }, ofEnd, true) });
      } else {
        for (const [comment] of parts.values) this.#conflicts.leaveOut(comment);
        for (const member of parts.unused) this.#conflicts.leaveOut(member);
        const meant = name ?? parts.id ?? refuse(ofEnd, `${field}: which one? Name it by its key or its id`);
        this.#references.push(() => ({ ...link, to: this.#meant(association, meant, ofEnd) }));
      }
    }
  }

  /** Reads the members that are properties of a type or an association, and returns the others as they are. */
  #readProperties(owner: DeclaredType | DeclaredAssociation, members: readonly Member[], line: number) {
    const properties: Values = new Map();
    const given = new Map<string, string>();
    const others = members.filter(([field, value]) => {
      const property = propertyNamed(owner, field);
      if (property === undefined) return true;
      const other = given.getOrInsert(property.name, field);
      if (other !== field) refuse(line, `${other} and ${field} both stand for ${property.name}`);
      properties.set(property.name, this.#values.read(owner.type, property, value, line));
      return false;
    });
    return { properties, others };
  }

  #existing(type: DeclaredType, { $existing: id, createdAt }: JsonObject, line: number): SeedEntity {
    if (typeof id !== 'string' || typeof createdAt !== 'string')
      refuse(line, '$existing must be an id, with createdAt beside it');
    const empty = { properties: new Map(), further: new Map(), links: [] };
    return this.#register(
      { type, line, isMentioned: true, ...empty, existing: { id, createdAt } },
      [`$existing ${id} ${createdAt}`],
      true,
    );
  }

  #targetsOf({ to }: DeclaredAssociation): readonly DeclaredType[] {
    return this.#file.types.filter(({ type }) => to.includes(type));
  }

  #typeAt(association: DeclaredAssociation, name: string | null, line: number): DeclaredType {
    const { field, to } = association;
    const type = name === null && to.length === 1 ? this.#targetsOf(association)[0] : this.#typeNamed(name ?? '');
    if (type !== undefined && to.includes(type.type)) return type;
    return refuse(line, `${field}: add "type", which may be ${to.join(' or ')}`);
  }

  /** Finds the entity with this name in the file. If the file has none, the name is taken for a key in the graph. */
  #meant(association: DeclaredAssociation, name: string, line: number): SeedEntity {
    const { field, to: targets } = association;
    const found = targets.flatMap((type) => this.#named.get(lookupKeyOf(type, name)) ?? []);
    const [first, second] = found;
    if (second !== undefined) refuse(line, `${field}: ${name} may be a ${targets.join(' or a ')}`);
    if (first !== undefined) return first;
    const type = targets.length === 1 ? this.#targetsOf(association)[0] : undefined;
    const key = type && uniqueNamesOf(type)[0];
    if (type === undefined || key === undefined)
      return refuse(line, `${field}: the file has no ${targets.join(' or ')} with the id ${name}`);
    const properties: Values = new Map([[key, name]]);
    return this.#register({ type, line, isMentioned: true, properties, further: new Map(), links: [] }, [], true);
  }

  #typeNamed(name: string): DeclaredType | undefined {
    // As in `public.tools`.
    const wanted = plain(name.split('.').at(-1) ?? '');
    const { types } = this.#file;
    return types.find(({ type, singular, plural }) => [type, singular, plural].some((each) => plain(each) === wanted));
  }

  #noType(name: string): string {
    return `there is no type ${name}. The nodes have ${this.#file.types.map(({ type }) => type).join(', ')}`;
  }
}

function refuse(line: number, cause: string): never {
  throw new FormatError(cause, line);
}

/** The names of the fields that a seed can write. */
function fieldsOf({ properties, associations }: DeclaredType): readonly string[] {
  const writable = properties.filter(({ isComputed }) => !isComputed);
  return [...writable.map(({ name }) => name), ...associations.map(({ field }) => field)];
}

function propertyNamed({ properties }: DeclaredType | DeclaredAssociation, name: string): DeclaredProperty | undefined {
  const writable = properties.filter(({ isComputed }) => !isComputed);
  return namedIn(writable, name, (each) => each.name);
}

/** The item that a name in a file stands for, also if it has other capital letters or signs. */
function namedIn<Item>(items: readonly Item[], name: string, nameOf: (item: Item) => string): Item | undefined {
  return items.find((each) => nameOf(each) === name) ?? items.find((each) => plain(nameOf(each)) === plain(name));
}

/** Whether a member of an entity is a comment, and no field of one of these types. */
function isCommentIn(types: readonly DeclaredType[], field: string): boolean {
  return (
    isComment(field) &&
    !types.some((type) => fieldsOf(type).some((name) => name === field || name === field.toLowerCase()))
  );
}

function unquotedJson(value: unknown): unknown {
  return typeof value === 'string' && /^[[{]/.test(value) ? jsonIn(value, value) : value;
}

function lookupKeyOf(type: string, name: string): string {
  return `${type}\n${name.normalize('NFC')}`;
}

/** Adds the link to an entity. If the association is single at one end only, that end gets it. */
function join({ from, ...link }: StatedLink): void {
  const back = inverseOf(link);
  if (link.association.isList && back?.isList === false) link.to.links.push({ ...link, association: back, to: from });
  else from.links.push(link);
}
