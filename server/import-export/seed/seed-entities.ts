import { jsonIn, type PropertyValue } from '#server/import-export/formats/cell-values.ts';
import { FormatError } from '#server/import-export/formats/format-error.ts';
import { plain } from '#server/import-export/formats/columns.ts';
import { isComment, type JsonObject, type LocatedJson } from './located-json.ts';
import { isObject, stringOrJson } from '#server/import-export/formats/json-values.ts';
import { describe, inverseOf, SeedConflicts, type StatedLink } from './seed-conflicts.ts';
import { endsIn, filesMember, isOfCluster, itemsIn, entityParts, SeedError } from './seed-forms.ts';
import type { SeedItem } from './seed-forms.ts';
import { namedIn, type SeedAssociation, type SeedProperty, type SeedType } from './seed-types.ts';
import type { SeedEntity, SeedLink, Values } from './seed-types.ts';
import { inLine, SeedValues } from './seed-values.ts';

export interface SeedFile extends LocatedJson {
  readonly file: string;
  readonly types: ReadonlyMap<string, SeedType>;
  readonly maySetCreatedAt: boolean;
  /** The type of the entities in a plain list, as the user names it. */
  readonly type?: string | undefined;
}

/** Reads the entities of a file. Throws SeedError, with the line, for what the declared types do not take. */
export class SeedReader {
  readonly #file: SeedFile;
  readonly entities: SeedEntity[] = [];
  /** How often each member is left out: comments, the numbers of rows, what the cluster sets, and the second value of a field. */
  readonly leftOut = new Map<string, number>();
  /** By type and name: what the file calls an entity, and the values of its unique properties. */
  readonly #named = new Map<string, SeedEntity>();
  /** Those that are nested in no other one. */
  readonly #listed = new Set<SeedEntity>();
  /** Each joins an entity with one that the file names, maybe further below. */
  readonly #references: (() => StatedLink)[] = [];
  readonly #links: StatedLink[] = [];
  readonly #conflicts = new SeedConflicts((field) => this.#leaveOut(field));

  /** The creation times of each type are read like a property of it. */
  readonly #createdAtOf = new Map<SeedType, SeedProperty>();
  readonly #values = new SeedValues();
  /** Each gives an entity or an association a value, in the order of the file. */
  readonly #readings: (() => void)[] = [];

  constructor(file: SeedFile) {
    this.#file = file;
    try {
      this.#readEntities();
      this.#values.check();
      for (const read of this.#readings) read();
      for (const entity of this.entities) this.#conflicts.preferFields(entity);
      for (const link of this.#conflicts.withSameProperties(this.#conflicts.withOneEnd(this.#links))) join(link);
    } catch (error) {
      if (!(error instanceof FormatError)) throw error;
      this.#refuse(error.line ?? 1, error.message);
    }
  }

  /** Values that were read in one of two possible ways, or that are left out for another value. */
  get doubts(): readonly string[] {
    return [...this.#values.doubts, ...this.#conflicts.notes];
  }

  #readEntities(): void {
    const { value } = this.#file;
    if (Array.isArray(value)) this.#readList(value);
    else if (isObject(value)) this.#readGroups(value);
    else this.#refuse(1, 'expected the entities of each type, such as { "User": [{ … }] }');
    for (const resolve of this.#references) this.#links.push(resolve());
  }

  #readGroups(value: JsonObject): void {
    const { lines } = this.#file;
    // Firestore has the lists in a member of their own.
    const { __collections__: collections, [filesMember]: _, ...others } = value;
    if (isObject(collections)) for (const name of Object.keys(others)) this.#leaveOut(name);
    for (const [name, group] of Object.entries(isObject(collections) ? collections : others)) {
      if (isComment(name) && !(/^comment$/i.test(name) && this.#typeNamed(name) && typeof group === 'object')) {
        this.#leaveOut(name);
        continue;
      }
      const line = (isObject(group) ? lines.get(group) : undefined) ?? lines.get(value) ?? 1;
      const type = this.#typeNamed(name) ?? this.#refuse(line, this.#noType(name));
      const items = itemsIn(group) ?? this.#refuse(line, `${name} must be a list of entities: [{ … }]`);
      for (const item of items) this.#add(type, item, lines.get(item.fields) ?? line);
    }
  }

  /** The entities name their types, or all have that of `--type` or of the file: `tools.json`, or `tools_rows.json` as Supabase calls it. */
  #readList(items: readonly unknown[]): void {
    const { file, type: given, lines } = this.#file;
    const ofAll = this.#typeNamed(given ?? file.replace(/^.*[\\/]|(?:_rows)?\.\w+(?:\.gz|\.zstd?)?$/gi, ''));
    if (given !== undefined && ofAll === undefined) throw new SeedError(this.#noType(given));
    for (const fields of items) {
      if (!isObject(fields)) this.#refuse(1, 'the list must hold objects');
      const line = lines.get(fields) ?? 1;
      const { type: named } = entityParts(fields, () => false);
      const type = (named === null ? undefined : this.#typeNamed(named)) ?? ofAll;
      const advice = 'write the entities as { "TYPE": [ … ] }, add "type": "TYPE" to each, or give --type TYPE';
      this.#add(type ?? this.#refuse(line, `of which type is it? ${advice}`), { fields }, line);
    }
  }

  #add(type: SeedType, { name, fields }: SeedItem, line: number, isNested = false): SeedEntity {
    const { id, type: named, unused, values } = entityParts(fields, (field) => declares(type, field));
    for (const member of unused) this.#leaveOut(member);
    if (named !== null && this.#typeNamed(named) !== type) this.#leaveOut('type');
    const properties: Values = new Map();
    const given = new Map<string, string>();
    const further: Values = new Map();
    const links: (readonly [SeedAssociation, unknown])[] = [];
    const creationTimes: unknown[] = [];
    // Supabase numbers the rows in `idx`, and writes the values of JSON columns as strings.
    const isOfSupabase = Number.isInteger(fields['idx']) && namedIn(type.properties, 'idx') === undefined;
    for (const [field, written] of values) {
      if (isCommentIn([type], field)) {
        this.#leaveOut(field);
        continue;
      }
      const property = namedIn(type.properties, field);
      const value =
        isOfSupabase && property?.kind === 'given'
          ? inLine({ name: field, line }, () => unquotedJson(written))
          : written;
      const other = given.get(property?.name ?? '');
      if (other !== undefined) this.#refuse(line, `${other} and ${field} both stand for ${property?.name}`);
      if (property !== undefined) given.set(property.name, field);
      if (property === undefined && field === 'properties' && isObject(value))
        for (const [name, each] of Object.entries(value)) further.set(name, each as PropertyValue | null);
      else if (property !== undefined) this.#setValue(properties, property, value, line);
      else if (this.#file.maySetCreatedAt && plain(field) === 'createdat') creationTimes.push(value);
      else if (isOfSupabase && field === 'idx') this.#leaveOut(field);
      else {
        const association = this.#associationOf(type, field, line);
        if (association !== null) links.push([association, value]);
      }
    }
    const [key] = type.unique;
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
    const values = type.unique.flatMap((name) => properties.get(name) ?? []).map(stringOrJson);
    const lookupKeys = [...names, ...values].map((name) => lookupKeyOf(type.type, name));
    const known = lookupKeys.map((lookupKey) => this.#named.get(lookupKey)).find((each) => each !== undefined);
    if (known !== undefined && !isNested && this.#listed.has(known))
      this.#refuse(line, `${type.type} ${[...values, ...names][0]} occurs twice, first in line ${known.line}`);
    if (known === undefined) this.entities.push(entity);
    else
      this.#readings.push(() => {
        const place = { line, of: describe(known) };
        this.#conflicts.merge(known.properties, properties, place);
        this.#conflicts.merge(known.further, entity.further, place);
      });
    for (const lookupKey of lookupKeys) this.#named.set(lookupKey, known ?? entity);
    if (!isNested) this.#listed.add(known ?? entity);
    return known ?? entity;
  }

  /** A text is read at once, since it may name the entity. Other values depend on the rest of the file. */
  #setValue(values: Values, property: SeedProperty, given: unknown, line: number): void {
    const read = this.#values.see(property, given, line);
    if (property.kind === 'text') values.set(property.name, read());
    else this.#readings.push(() => values.set(property.name, read()));
  }

  #setCreatedAt(entity: SeedEntity, given: unknown, line: number): void {
    const property = this.#createdAtOf.get(entity.type) ?? {
      name: 'createdAt',
      kind: 'time',
      isList: false,
      defaultValue: null,
    };
    this.#createdAtOf.set(entity.type, property);
    const read = this.#values.see(property, given, line);
    this.#readings.push(() => {
      const time = read();
      if (typeof time !== 'string') return;
      this.#conflicts.compare(
        'createdAt',
        { kept: time, lost: entity.createdAt ?? time },
        { line, of: describe(entity) },
      );
      entity.createdAt = time;
    });
  }

  /** Tables call the association `owner` also `ownerId` or `owner_id`. Null: the cluster sets the field. */
  #associationOf(type: SeedType, field: string, line: number): SeedAssociation | null {
    const found = namedIn(type.associations, field) ?? namedIn(type.associations, field.replace(/_?ids?$/i, ''));
    if (found !== undefined) return found;
    if (!isOfCluster(field) && !type.computed.has(field)) {
      const fields = [...type.properties.keys(), ...type.associations.keys()].join(', ');
      this.#refuse(line, `${type.type} has no field ${field}. It has ${fields}`);
    }
    this.#leaveOut(field);
    return null;
  }

  #link(from: SeedEntity, association: SeedAssociation, value: unknown, line: number): void {
    const { field, isList } = association;
    const ends = endsIn(value, isList);
    if (!isList && ends.length > 1) this.#refuse(line, `${field}: a ${from.type.type} can have only one`);
    for (const end of ends) {
      const properties: Values = new Map();
      const { name, fields } = typeof end === 'string' ? { name: end, fields: {} } : end;
      const ofEnd = this.#file.lines.get(fields) ?? line;
      const link = { from, association, properties, line: ofEnd };
      const own = this.#withoutPropertiesOf(link, fields);
      const parts = entityParts(Object.fromEntries(own), () => false);
      const targets = association.targets.flatMap((each) => this.#file.types.get(each) ?? []);
      if ('$existing' in fields) {
        const to = this.#existing(this.#typeAt(association, parts.type, ofEnd), fields, ofEnd);
        for (const [member] of parts.values)
          if (member !== '$existing' && member !== 'createdAt') this.#leaveOut(member);
        this.#links.push({ ...link, to });
      } else if (parts.values.some(([each]) => !isCommentIn(targets, each))) {
        const type = this.#typeAt(association, parts.type, ofEnd);
        const to = this.#add(
          type,
          { fields: Object.fromEntries(own), ...(name === undefined ? {} : { name }) },
          ofEnd,
          true,
        );
        this.#links.push({ ...link, to });
      } else {
        for (const [comment] of parts.values) this.#leaveOut(comment);
        for (const member of parts.unused) this.#leaveOut(member);
        const meant = name ?? parts.id ?? this.#refuse(ofEnd, `${field}: which one? Name it by its key or its id`);
        this.#references.push(() => ({ ...link, to: this.#meant(association, meant, ofEnd) }));
      }
    }
  }

  /** Gives a link its properties, and returns the members that belong to its other end. */
  #withoutPropertiesOf({ association, properties, line }: Omit<SeedLink, 'to'>, fields: JsonObject) {
    const given = new Map<string, string>();
    return Object.entries(fields).filter(([field, value]) => {
      const property = namedIn(association.properties, field);
      if (property === undefined) return true;
      const other = given.getOrInsert(property.name, field);
      if (other !== field) this.#refuse(line, `${other} and ${field} both stand for ${property.name}`);
      this.#setValue(properties, property, value, line);
      return false;
    });
  }

  #existing(type: SeedType, { $existing: id, createdAt }: JsonObject, line: number): SeedEntity {
    if (typeof id !== 'string' || typeof createdAt !== 'string')
      this.#refuse(line, '$existing must be an id, with createdAt beside it');
    const empty = { properties: new Map(), further: new Map(), links: [] };
    return this.#register(
      { type, line, isMentioned: true, ...empty, existing: { id, createdAt } },
      [`$existing ${id} ${createdAt}`],
      true,
    );
  }

  #typeAt({ field, targets }: SeedAssociation, name: string | null, line: number): SeedType {
    const [only = '', ...others] = targets;
    const type = name === null && others.length === 0 ? this.#file.types.get(only) : this.#typeNamed(name ?? '');
    if (type !== undefined && targets.includes(type.type)) return type;
    return this.#refuse(line, `${field}: add "type", which may be ${targets.join(' or ')}`);
  }

  /** The entity that a text means: one of the file, or else one that the graph may have. */
  #meant({ field, targets }: SeedAssociation, name: string, line: number): SeedEntity {
    const found = targets.flatMap((type) => this.#named.get(lookupKeyOf(type, name)) ?? []);
    const [first, second] = found;
    if (second !== undefined) this.#refuse(line, `${field}: ${name} may be a ${targets.join(' or a ')}`);
    if (first !== undefined) return first;
    const type = targets.length === 1 ? this.#file.types.get(targets[0] ?? '') : undefined;
    const [key] = type?.unique ?? [];
    if (type === undefined || key === undefined)
      return this.#refuse(line, `${field}: the file has no ${targets.join(' or ')} with the id ${name}`);
    const properties: Values = new Map([[key, name]]);
    return this.#register({ type, line, isMentioned: true, properties, further: new Map(), links: [] }, [], true);
  }

  #leaveOut(name: string): void {
    this.leftOut.set(name, (this.leftOut.get(name) ?? 0) + 1);
  }

  #typeNamed(name: string): SeedType | undefined {
    // As in `public.tools`.
    const wanted = plain(name.split('.').at(-1) ?? '');
    const { types } = this.#file;
    return types
      .values()
      .find(({ type, singular, plural }) => [type, singular, plural].some((each) => plain(each) === wanted));
  }

  #noType(name: string): string {
    return `there is no type ${name}. The nodes have ${[...this.#file.types.keys()].join(', ')}`;
  }

  #refuse(line: number, cause: string): never {
    throw new SeedError(`${this.#file.file}, line ${line}: ${cause}. Nothing was written.`);
  }
}

function declares({ properties, associations }: SeedType, field: string): boolean {
  return properties.has(field) || associations.has(field);
}

/** Whether a member of an entity is a comment, and no field of one of these types. */
function isCommentIn(types: readonly SeedType[], field: string): boolean {
  return isComment(field) && !types.some((type) => declares(type, field) || declares(type, field.toLowerCase()));
}

function unquotedJson(value: unknown): unknown {
  return typeof value === 'string' && /^[[{]/.test(value) ? jsonIn(value, value) : value;
}

function lookupKeyOf(type: string, name: string): string {
  return `${type}\n${name.normalize('NFC')}`;
}

/** If only one end can have several, the other one holds the link. */
function join({ from, ...link }: StatedLink): void {
  const back = inverseOf(link);
  if (link.association.isList && back?.isList === false) link.to.links.push({ ...link, association: back, to: from });
  else from.links.push(link);
}
