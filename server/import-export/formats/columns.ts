/** The columns of a table: which hold the ends of an edge or the id of a node, and the roles of the others. */
import { isTime, secondsMin } from './cell-times.ts';
import { isMissing, isSpreadsheetError, isWholeNumber, numberIn } from './cell-values.ts';
import { withoutApostrophe, type Column, type ColumnForm, type ValueKind, type Writing } from './column.ts';
import { FormatError } from './format-error.ts';
import type { FormatOptions } from './format-options.ts';
import type { FileValues } from './file-values.ts';

export type TableColumn =
  /** `isNumber`: all names in the column are whole numbers. */
  | { readonly role: 'from' | 'to' | 'id'; readonly title: string; readonly isNumber: boolean }
  | { readonly role: 'value'; readonly title: string; readonly column: Column }
  | { readonly role: 'left out'; readonly title: string };

type Role = 'from' | 'to' | 'id' | 'time';

/** Names of columns in lower case, without spaces and signs: those of KONECT, SNAP, Gephi, NetworkX and others. */
const roleOfName: Readonly<Record<Role, ReadonlySet<string>>> = {
  from: namesOf(
    'from quelle von source src start sourceid fromid startid fromnode fromnodeid sourcenode startnode node1 id1 user1 person1 vertex1 follower sender sourcename fromname u',
  ),
  to: namesOf(
    'to ziel nach target dst dest destination end targetid toid endid destinationid tonode tonodeid targetnode endnode node2 id2 user2 person2 vertex2 followee followed receiver recipient targetname toname friend friendid v',
  ),
  id: namesOf('id handle nodeid vertexid userid personid accountid accountaddress username login user person key'),
  time: namesOf(
    'time timestamp unixts unixtime datetime date createdat created since datum zeit seit timeset interval timeinterval',
  ),
};
const who = '(?:user|person|people|node|vertex|friend|member|account|profile|entity)';
const detail = '(?:id|uuid|name|handle|username|login|email)?';
/** Titles such as `user1_id`, `person_a`, `from_user` and `Follower Name`. They count only if a table has both. */
const otherEnds = {
  from: new RegExp(`^(?:${who}(?:1|a)|(?:from|source|src|follower|sender)${who}?)${detail}$`),
  to: new RegExp(
    `^(?:${who}(?:2|b)|(?:to|target|dst|followed|followee|following|receiver|recipient)${who}?)${detail}$`,
  ),
};
/** Beside the id of a person, the other end of an edge. */
const followers = namesOf('follower followerid followername followerhandle');
/** What names a person in a table that has only one other column, with their name. */
const otherIds = namesOf('email emailaddress mail uuid guid url nickname');
const wholeNames = namesOf('name fullname displayname');
/** Columns of Gephi and other programs that an import leaves out: they number the rows, or are empty. */
const ofNoUse = { edges: namesOf('id edgeid'), nodes: namesOf('timeset interval') };
/** LinkedIn, Google and Outlook write the name of a person into several columns. */
const partsOfNames = [namesOf('firstname givenname'), namesOf('lastname familyname surname')];
/** What Gephi writes into the column `Type` of an edge. In other files, that column has the kind of the relationship. */
const gephiDirection = /^(?:un)?directed$|^mutual$/i;
/** Fields of each entity that the cluster sets. Operators can import `createdAt`. */
export const ofEveryEntity = namesOf('id createdAt updatedAt version');
/** Properties that other programs also write with a capital letter, such as Gephi's `Weight`. The keys are in lower case. */
const propertyNames = namesOf('weight label name bio');

function namesOf(names: string): ReadonlySet<string> {
  return new Set(names.split(' '));
}

/** Equal for names that differ only in capital letters, spaces and signs, such as `Taken At`, `taken_at` and `takenAt`. */
export function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '');
}

/** `personId:ID(Person)`, `:START_ID`, `year:int`, `:IGNORE`: the header of Neo4j's import. Other names may contain a colon too. */
const neo4j =
  /^([^:]*):(START_ID|END_ID|ID|TYPE|LABEL|IGNORE|int|long|float|double|byte|short|boolean|char|string|point|date|time|datetime|localtime|localdatetime|duration|vector)(\[\])?(?:\(([^)]*)\))?(?:\{.*\})?$/i;
/** By the kinds that the header of Neo4j names. */
export const neo4jRoles: ReadonlyMap<string, Role> = new Map([
  ['START_ID', 'from'],
  ['END_ID', 'to'],
  ['ID', 'id'],
]);

export interface NamedColumns {
  readonly holds: 'edges' | 'nodes';
  readonly titles: readonly string[];
  readonly roles: readonly (Role | null)[];
  /** All other columns are properties, also those that programs write for themselves only. */
  readonly keepsAll?: boolean;
}

/** Null if the titles do not look like the names of columns. */
export function columnsNamedBy(titles: readonly string[], options: FormatOptions): NamedColumns | null {
  const edges = (roles: readonly (Role | null)[]): NamedColumns => ({
    holds: 'edges',
    titles,
    roles: firstOfEach(roles),
  });
  const nodes = (roles: readonly (Role | null)[]): NamedColumns => {
    return { holds: 'nodes', titles, roles: firstOfEach(roles.map((role) => (role === 'id' ? role : null))) };
  };
  const names = titles.map(plain);
  const wanted = options.id ?? options.key;
  const key = wanted === undefined ? -1 : names.indexOf(plain(wanted));
  if (key >= 0) return nodes(titles.map((_, index) => (index === key ? 'id' : null)));
  if (wantsTitles(options) && [options.from, options.to].some((name) => columnIndexOf(titles, name) >= 0))
    return namedEdges(titles, options);
  if (options.id !== undefined) return null;
  if (options.isKeyOptional === true) {
    const of = { holds: 'nodes', titles, declared: options, isTable: true } as const;
    return titles.some((title) => declaredForm(title, of) !== null) ? nodes(titles.map(() => null)) : null;
  }
  const ofTypes = endsNamedAfterTypes(names, options);
  if (ofTypes !== null)
    return edges(ofTypes.map((end, index) => end ?? (roleOf(titles[index] ?? '') === 'time' ? 'time' : null)));
  const roles = titles.map((title) =>
    options.key !== undefined && options.foreignKeys?.has(plain(title)) ? null : roleOf(title),
  );
  const has = (role: Role): boolean => roles.includes(role);
  if (has('from') && has('to')) return edges(roles);
  // A table of people and their friends or followers: the id is that of the person.
  const isOfPerson = has('id') && titles.length <= 4;
  if (isOfPerson && has('to')) return edges(roles.map((role) => (role === 'id' ? 'from' : role)));
  if (options.key === undefined) {
    const isFollower = names.map((name) => followers.has(name));
    if (isOfPerson && isFollower.includes(true))
      return edges(roles.map((role, index) => (isFollower[index] ? 'from' : role === 'id' ? 'to' : role)));
    const ends = names.map((name) => (otherEnds.from.test(name) ? 'from' : otherEnds.to.test(name) ? 'to' : null));
    if (ends.includes('from') && ends.includes('to'))
      return edges(ends.map((end, index) => end ?? (roles[index] === 'time' ? 'time' : null)));
  }
  if (has('id') && !has('from') && !has('to')) return nodes(roles);
  const isOfPeople = names.length === 2 && names.some((name) => wholeNames.has(name));
  if (options.key !== undefined || !isOfPeople || !names.some((name) => otherIds.has(name))) return null;
  return nodes(names.map((name) => (otherIds.has(name) ? 'id' : null)));
}

/** `Person.id|Post.id`, or `Person.id|Person.id`, whose second title pandas writes as `Person.id.1`. Null: the table lacks an end. */
function endsNamedAfterTypes(names: readonly string[], { endTitles }: FormatOptions): readonly (Role | null)[] | null {
  if (names.some((name) => roleOfName.from.has(name)) && names.some((name) => roleOfName.to.has(name))) return null;
  const isRepeated = (name: string, first: string): boolean => name === first || name === `${first}1`;
  const [first = '', second = ''] = names;
  const isOneType = roleOfName.id.has(first) && first !== 'id' && isRepeated(second, first);
  const from = isOneType ? 0 : names.findIndex((name) => endTitles?.from.includes(name));
  const to = isOneType
    ? 1
    : names.findIndex((name, index) => index !== from && endTitles?.to.some((title) => isRepeated(name, title)));
  if (from < 0 || to < 0) return null;
  return names.map((_, index) => (index === from ? 'from' : index === to ? 'to' : null));
}

/** The columns that the user named with `--from` and `--to`, or by `--columns`. */
export function namedEdges(titles: readonly string[], options: FormatOptions): NamedColumns {
  const roles = titles.map((title) => (roleOf(title) === 'time' ? 'time' : null) as Role | null);
  const ends = { from: options.from ?? '1', to: options.to ?? '2' };
  for (const role of ['from', 'to'] as const) {
    const index = columnIndexOf(titles, ends[role]);
    if (index < 0) throw new FormatError(`there is no column ${ends[role]}; there are ${titles.join(', ')}`);
    roles[index] = role;
  }
  if (!roles.includes('from')) throw new FormatError(`--from and --to name the same column, ${ends.from}`);
  return { holds: 'edges', titles, roles: firstOfEach(roles) };
}

export function wantsTitles({ from = '1', to = '1' }: FormatOptions): boolean {
  return !/^\d+$/.test(from) || !/^\d+$/.test(to);
}

function columnIndexOf(titles: readonly string[], name: string | undefined): number {
  if (name === undefined) return -1;
  const index = titles.findIndex((title) => title === name || plain(title) === plain(name));
  return index < 0 && /^\d+$/.test(name) && Number(name) <= titles.length ? Number(name) - 1 : index;
}

function roleOf(title: string): Role | null {
  const [, , type = ''] = neo4j.exec(title) ?? [];
  const special = neo4jRoles.get(type.toUpperCase());
  if (special !== undefined) return special;
  if (type !== '') return null;
  const name = plain(title);
  return (['from', 'to', 'id', 'time'] as const).find((role) => roleOfName[role].has(name)) ?? null;
}

/** The indexes of the first and the last name in an address book, or of a column such as `Full Name`. Empty if there is a column `name`. */
export function partsOfName(titles: readonly string[]): readonly number[] {
  const names = titles.map(plain);
  if (names.some((name) => name === 'name' || name === 'label')) return [];
  const whole = names.findIndex((name) => wholeNames.has(name));
  if (whole >= 0) return [whole];
  return partsOfNames.map((part) => names.findIndex((name) => part.has(name))).filter((index) => index >= 0);
}

/** Of several times, the first one that a row has counts. */
function firstOfEach(roles: readonly (Role | null)[]): readonly (Role | null)[] {
  return roles.map((role, index) => (role === 'time' || roles.indexOf(role) === index ? role : null));
}

/** The groups of ids that the header of Neo4j names for both ends, such as Person and Movie. */
export function groupsOfEnds(titles: readonly string[]): readonly string[] {
  return titles.flatMap((title) => {
    const [, , type = '', , group] = neo4j.exec(title) ?? [];
    return /^(START|END)_ID$/i.test(type) && group !== undefined ? [group] : [];
  });
}

/** What the declared types say about the columns. */
export type DeclaredColumns = Pick<FormatOptions, 'kinds' | 'edgeKinds' | 'foreignKeys'>;

export interface ColumnOptions {
  readonly values: FileValues;
  readonly declared: DeclaredColumns;
  readonly writing: Writing;
  /** For each column, its cells in the first rows. */
  readonly samples: readonly (readonly string[])[];
}

export function columnsOf(named: NamedColumns, options: ColumnOptions): readonly TableColumn[] {
  const { holds, titles, roles, keepsAll = false } = named;
  const names = new Set<string>();
  return titles.map((title, index) => {
    const cells = (options.samples[index] ?? []).filter((cell) => cell !== '');
    const role = roles[index] ?? null;
    if (role !== null && role !== 'time') return { role, title, isNumber: areNumbers(cells) };
    const isDirection =
      holds === 'edges' && plain(title) === 'type' && cells.every((cell) => gephiDirection.test(cell));
    const isDeclared = options.declared[holds === 'nodes' ? 'kinds' : 'edgeKinds']?.has(title) === true;
    const isOfNoUse = (!isDeclared && (isDirection || ofNoUse[holds].has(plain(title)))) || /:IGNORE$/i.test(title);
    // pandas writes the numbers of the rows into a column without a name.
    if ((isOfNoUse && role === null && !keepsAll) || title === '-' || title === '') return { role: 'left out', title };
    const form = formOfProperty({ title, index, holds, titles }, options);
    const name = names.has(form.name) ? `${form.name} ${index + 1}` : form.name;
    names.add(name);
    const all = { ...form, name, isTime: role === 'time' };
    return { role: 'value', title, column: options.values.column(holds === 'edges' ? 'edge' : 'node', all) };
  });
}

function formOfProperty(
  of: {
    readonly title: string;
    readonly index: number;
    readonly holds: 'edges' | 'nodes';
    readonly titles: readonly string[];
  },
  { declared, samples, writing }: ColumnOptions,
): ColumnForm {
  const { title, index, holds, titles } = of;
  // The names of JSON fields contain no kinds.
  const hasKind = writing.isTable || title.startsWith(':');
  const [, written = title, type = '', list] = (hasKind ? neo4j.exec(title) : null) ?? [];
  const name = nameOfProperty({ name: writing.isTable ? withoutApostrophe(written) : written, type, index });
  const form = declaredForm(name, { holds, titles, declared, isTable: writing.isTable });
  if (form !== null) return { title, ...form, writing };
  const { kinds = new Map() } = declared;
  // In Gephi, the label of a node is its name.
  if (holds === 'nodes' && name === 'label' && type === '' && (kinds.size === 0 || kinds.has('name')))
    return { title, name, kind: 'text', isLabel: true, writing };
  if (!writing.isTable) return { title, name, kind: 'given', writing };
  const stated = kindNamed(type.toLowerCase());
  const statedKind = list === undefined ? stated : stated === 'number' ? 'number[]' : 'text[]';
  const kind =
    name === 'weight' ? 'number' : (statedKind ?? (areDictionaries(samples[index] ?? []) ? 'dictionary' : null));
  return { title, name, kind, writing };
}

/** NetworkX writes the properties of an edge in the form of Python behind its ends. */
function areDictionaries(cells: readonly string[]): boolean {
  const given = cells.filter((cell) => cell !== '');
  return given.length > 0 && given.every((cell) => /^\{(?:\s*'.*)?\}$/.test(cell));
}

/** Cells without a value, such as `NaN`, do not count. */
function areNumbers(names: readonly string[]): boolean {
  const given = names.filter((cell) => !isMissing(cell) && !isSpreadsheetError(cell));
  return given.length > 0 && given.every(isWholeNumber);
}

/** `type`: what the header of Neo4j says about the column. */
function nameOfProperty(of: { readonly name: string; readonly type: string; readonly index: number }): string {
  const name = of.name.trim();
  if (name === '') return /^(TYPE|LABEL)$/i.test(of.type) ? of.type.toLowerCase() : `column${of.index + 1}`;
  const known = name.toLowerCase();
  return propertyNames.has(known) ? known : name;
}

/** The declared property or foreign key that a column with this name holds. Null: none. `titles`: those of all columns. */
export function declaredForm(
  written: string,
  of: {
    readonly holds: 'edges' | 'nodes';
    readonly titles: readonly string[];
    readonly declared: DeclaredColumns;
    readonly isTable?: boolean;
  },
): Pick<ColumnForm, 'name' | 'kind' | 'isDeclared' | 'isName'> | null {
  const { holds, titles, declared } = of;
  const kinds = (holds === 'nodes' ? declared.kinds : declared.edgeKinds) ?? new Map<string, ValueKind>();
  const name = holds === 'nodes' && roleOf(written) === 'id' ? written : declaredName(written, { titles, kinds });
  const kind = kinds.get(name);
  // Other formats tell the kind of each value themselves.
  if (kind !== undefined && (kind !== 'json' || of.isTable === true)) return { name, kind, isDeclared: true };
  const field = holds === 'nodes' ? declared.foreignKeys?.get(plain(written)) : undefined;
  return field === undefined ? null : { name: field, kind: 'text', isDeclared: true, isName: true };
}

/** The declared property that a column stands for, also if its title has other capital letters or spaces: `Published At`. */
function declaredName(
  name: string,
  of: { readonly titles: readonly string[]; readonly kinds: ReadonlyMap<string, ValueKind> },
): string {
  if (of.kinds.has(name)) return name;
  const declared = [...of.kinds.keys()].find(
    (each) => (each === 'createdAt' || !ofEveryEntity.has(each)) && plain(each) === plain(name),
  );
  return declared === undefined || of.titles.includes(declared) ? name : declared;
}

/** The types of Neo4j, GraphML and GEXF 1.3. Others, such as lists, stay strings. */
export function kindNamed(type: string): ValueKind | null {
  if (/^(?:int|integer|long|float|double|short|byte|bigdecimal|biginteger)$/.test(type)) return 'number';
  if (type === '') return null;
  return type === 'boolean' ? 'boolean' : 'text';
}

/**
 * The columns of a list without names: first both ends, then columns that are recognised by their values. Their order differs: SNAP has the
 * time third. `timeIndex`: where it stands if the format tells it.
 */
export function unnamedColumns(samples: readonly (readonly string[])[], timeIndex: number | null = null): NamedColumns {
  const titles: string[] = [];
  const roles: (Role | null)[] = [];
  for (const [index, all] of samples.entries()) {
    const cells = all.filter((cell) => cell !== '');
    const isDate =
      timeIndex === null
        ? cells.length > 0 && cells.every((cell) => isTime(cell) && (numberIn(cell) ?? secondsMin) >= secondsMin)
        : index === timeIndex;
    const free = (name: string): boolean => !titles.includes(name);
    const title =
      index < 2
        ? (['from', 'to'][index] ?? '')
        : isDate && free('time')
          ? 'time'
          : cells.length > 0 && cells.every((cell) => numberIn(cell, true) !== null) && free('weight')
            ? 'weight'
            : cells.every((cell) => numberIn(cell, true) === null) && free('label')
              ? 'label'
              : `column${index + 1}`;
    titles.push(title);
    roles.push(title === 'from' || title === 'to' || title === 'time' ? title : null);
  }
  return { holds: 'edges', titles, roles };
}
