/** An app with one type of posts for each kind of rule, and its queries: each list with each rule, condition and selection. */

/** By the name of the type. */
export const rules = {
  OpenPost: '@access(read: ["everybody"])',
  DraftPost: '@access(read: ["author"]) @access(read: ["everybody"], where: { isDraft: { eq: false } })',
  ClubPost: '@access(read: ["mayRead(club)"])',
  PrivatePost: `@access(read: ["author", "author.followers"]) @deny(read: ["author.blocked"])
    @access(read: ["everybody"], where: { author: { isPrivate: { eq: false } } })`,
};

/** The type of an association of one type of posts. */
export const edgeOf = (type: string, name: string): string => type.toLowerCase() + name;

const listOf = (type: string): string => `${type.charAt(0).toLowerCase()}${type.slice(1)}s`;
const link = (type: string, name: string, inverse: string): string =>
  `@association(type: "${edgeOf(type, name)}", inverse: "${edgeOf(type, inverse)}")`;
const forEachType = (text: (type: string, rule: string) => string): string =>
  Object.entries(rules)
    .map(([type, rule]) => text(type, rule))
    .join('\n');

export const types = `
type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
  login: String! @subject
  isPrivate: Boolean! @index
  following: [Person!]! @association(type: "follows", inverse: "followedby")
  followers: [Person!]! @association(type: "followedby", inverse: "follows")
  blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
  ${forEachType((type) => `${listOf(type)}: [${type}!]! ${link(type, 'wrote', 'by')}`)}
  ${forEachType((type) => `feedOf${type}: [${type}!]! @through(paths: ["following.${listOf(type)}"])`)}
}
type Club @entity @access(read: ["members"]) {
  name: String!
  members: [Person!]! @association(type: "members", inverse: "memberof")
  ${forEachType((type) => `${listOf(type)}: [${type}!]! ${link(type, 'has', 'in')}`)}
}
${forEachType(
  (type, rule) => `type ${type} @entity ${rule} {
  text: String! @search @constraint(maxLength: 100000)
  topic: String! @index
  score: Int! @index
  isDraft: Boolean! @index
  author: Person ${link(type, 'by', 'wrote')}
  club: Club ${link(type, 'in', 'has')}
  likedBy: [Person!]! ${link(type, 'likedby', 'likes')}
}`,
)}`;

const conditions = {
  all: '{}',
  'an equal value': '{ topic: { eq: "topic1" } }',
  'a narrow range': '{ score: { lt: 20 } }',
  "the author's value": '{ author: { isPrivate: { eq: false } } }',
  'liked by me': '{ likedBy: { some: { id: { isMe: true } } } }',
};

interface List {
  readonly name: string;
  readonly field: string;
  readonly around?: (field: string) => string;
  readonly text?: string;
  readonly order?: string;
  readonly hasAggregate?: true;
}

/** `person` and `club` are ids. */
function listsOf(type: string, { person, club }: Record<'person' | 'club', string>): readonly List[] {
  const plain = { field: listOf(type), order: '{ score: DESC }', hasAggregate: true } as const;
  return [
    { name: 'a type', ...plain },
    { name: 'a long list', ...plain, around: (field) => `club(id: "${club}") { ${field} }` },
    { name: '20 short lists', ...plain, around: (field) => `people(first: 20) { nodes { ${field} } }` },
    { name: 'a feed', field: `feedOf${type}`, around: (field) => `person(id: "${person}") { ${field} }` },
    { name: 'a search', field: `search${type}s`, text: 'text: "w1x w2x"', order: 'RELEVANCE' },
  ];
}

/** Each returned row has a field that is called `row`. */
function selectionsOf({ field, text = '', order, hasAggregate }: List, where: string): Record<string, string> {
  const page = `${field}(${text} where: ${where} first: 20`;
  const nested = 'author { login } likedBy { totalCount } mine: likedBy(where: { id: { isMe: true } }) { totalCount }';
  return {
    page: `${page}) { nodes { row: id topic } }`,
    'page with nested fields': `${page}) { nodes { row: id ${nested} } }`,
    count: `${page}) { row: totalCount }`,
    ...(order !== undefined && { 'sorted page': `${page} orderBy: ${order}) { nodes { row: id topic } }` }),
    ...(hasAggregate && {
      'sorted count': `${page} orderBy: ${order}) { row: totalCount }`,
      groups: `${field}Aggregate(where: ${where}) { groups(by: [topic]) { keys { topic } row: count } }`,
      sum: `${field}Aggregate(where: ${where}) { row: sum { score } }`,
    }),
  };
}

export function* crossedQueries(ids: Record<'person' | 'club', string>) {
  for (const type of Object.keys(rules))
    for (const list of listsOf(type, ids))
      for (const [condition, where] of Object.entries(conditions))
        for (const [selection, field] of Object.entries(selectionsOf(list, where)))
          yield {
            name: `${selection} of ${list.name}, ${type}, ${condition}`,
            query: `{ ${list.around?.(field) ?? field} }`,
          };
}
