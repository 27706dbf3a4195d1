import type { Faker } from '@faker-js/faker';
import { answers, sentence } from './texts.ts';

/** The input that removes a friendship or a like. */
type Ends = Readonly<Record<string, unknown>>;

/** What the bot knows of the graph. Bounded, so that a bot can run for years. */
export class KnownGraph {
  people: string[] = [];
  statuses: string[] = [];
  /** The people whom a bot has added. Those of the demo graph never leave, since the manual asks for them. */
  joined: string[] = [];
  /** The friendships and likes that this bot has added. It removes no others. */
  friendships: Ends[] = [];
  likes: Ends[] = [];
  /** Whether the schema of the cluster has replies: an app may have declared something else under their names. */
  hasReplies = false;

  static readonly peopleMax = 2_000;
  static readonly statusesMax = 5_000;
  static readonly associationsMax = 5_000;

  addPerson(id: string, { hasJoined }: { readonly hasJoined: boolean }): void {
    pushBounded(this.people, id, KnownGraph.peopleMax);
    if (hasJoined) pushBounded(this.joined, id, KnownGraph.peopleMax);
  }

  addStatus(id: string): void {
    pushBounded(this.statuses, id, KnownGraph.statusesMax);
  }

  /** Remembers what a committed action has added. */
  learn({ name, input }: Action, data: ActionResult): void {
    const created = createdId(data);
    if (created !== null && name === 'join') this.addPerson(created, { hasJoined: true });
    if (created !== null && name === 'post') this.addStatus(created);
    if (data.result.changed !== true) return;
    if (name === 'befriend') pushBounded(this.friendships, input, KnownGraph.associationsMax);
    if (name === 'like') pushBounded(this.likes, input, KnownGraph.associationsMax);
  }

  forget(id: string): void {
    for (const list of ['people', 'statuses', 'joined'] as const) this[list] = this[list].filter((each) => each !== id);
    for (const list of ['friendships', 'likes'] as const)
      this[list] = this[list].filter((ends) => !Object.values(ends).includes(id));
  }
}

function pushBounded<Item>(list: Item[], item: Item, max: number): void {
  if (list.includes(item)) return;
  list.push(item);
  if (list.length > max) list.shift();
}

/** One mutation as a person would make it: the document, and its input without the idempotency key. */
export interface Action {
  readonly name: 'join' | 'befriend' | 'unfriend' | 'post' | 'like' | 'unlike' | 'edit' | 'leave';
  readonly document: string;
  readonly input: Readonly<Record<string, unknown>>;
}

/** The data that the document of an action returns. */
export interface ActionResult {
  readonly result: {
    readonly user?: { readonly id: string } | null;
    readonly status?: { readonly id: string } | null;
    readonly changed?: boolean;
    readonly commit: { readonly replayed: boolean };
  };
}

const commit = 'commit { index replayed }';
const documents = {
  join: `mutation Join($input: CreateUserInput!) { result: createUser(input: $input) { user { id } ${commit} } }`,
  befriend: `mutation Befriend($input: FriendshipInput!) { result: befriend(input: $input) { changed ${commit} } }`,
  unfriend: `mutation Unfriend($input: UnfriendInput!) { result: unfriend(input: $input) { changed ${commit} } }`,
  post: `mutation Post($input: PostStatusInput!) { result: postStatus(input: $input) { status { id } ${commit} } }`,
  like: `mutation Like($input: LikeInput!) { result: likeStatus(input: $input) { changed ${commit} } }`,
  unlike: `mutation Unlike($input: UnlikeInput!) { result: unlikeStatus(input: $input) { changed ${commit} } }`,
  editBio: `mutation EditBio($input: UpdateUserInput!) { result: updateUser(input: $input) { ${commit} } }`,
  editStatus: `mutation EditStatus($input: UpdateStatusInput!) { result: updateStatus(input: $input) { ${commit} } }`,
  leave: `mutation Leave($input: DeleteInput!) { result: deleteUser(input: $input) { deletedId ${commit} } }`,
} as const;

/** The relative frequency of each kind of action. */
export type Mix = Readonly<Record<Action['name'], number>>;

/** The number of actions of each kind among a hundred. Leaving is rare, so that the graph grows. */
export const usualMix: Mix = {
  join: 10,
  befriend: 24,
  unfriend: 2,
  post: 26,
  like: 28,
  unlike: 3,
  edit: 6,
  leave: 1,
};
export const actionNames = Object.keys(usualMix) as Action['name'][];
/** How many of the posts are replies. */
const replyShare = 0.3;
/** With fewer people than this, the bot only adds people. */
const peopleMin = 12;

/**
 * Draws the next action from the seeded generator. The same seed with the same answers gives the same actions. If there is nothing to remove,
 * it adds one. It forgets at once what it removes, so that no later action names it.
 */
export function nextAction(faker: Faker, known: KnownGraph, mix: Mix = usualMix): Action {
  const weights = actionNames.map((value) => ({ value, weight: mix[value] })).filter(({ weight }) => weight > 0);
  const name = known.people.length < peopleMin ? 'join' : faker.helpers.weightedArrayElement(weights);
  const person = (): string => faker.helpers.arrayElement(known.people);
  const status = (): string => faker.helpers.arrayElement(known.statuses);
  if (known.statuses.length === 0 && (name === 'like' || name === 'unlike')) return post(faker, person());
  switch (name) {
    case 'join':
      return join(faker);
    case 'befriend':
    case 'unfriend': {
      const ended = name === 'unfriend' ? takeOne(faker, known.friendships) : undefined;
      if (ended !== undefined) return { name, document: documents.unfriend, input: ended };
      const [user, friend] = faker.helpers.arrayElements(known.people, 2);
      return { name: 'befriend', document: documents.befriend, input: { user, friend } };
    }
    case 'post':
      return known.hasReplies && known.statuses.length > 0 && faker.datatype.boolean(replyShare)
        ? reply(faker, person(), status())
        : post(faker, person());
    case 'like':
    case 'unlike': {
      const ended = name === 'unlike' ? takeOne(faker, known.likes) : undefined;
      if (ended !== undefined) return { name, document: documents.unlike, input: ended };
      return { name: 'like', document: documents.like, input: { user: person(), status: status() } };
    }
    case 'edit':
      return edit(faker, known);
    case 'leave': {
      const id = takeOne(faker, known.joined);
      if (id === undefined) return join(faker);
      known.forget(id);
      return { name, document: documents.leave, input: { id } };
    }
  }
}

/** Removes a random item from the list, and returns it. Undefined: the list is empty. */
function takeOne<Item>(faker: Faker, list: Item[]): Item | undefined {
  return list.length === 0 ? undefined : list.splice(faker.number.int(list.length - 1), 1)[0];
}

/** `suffix` ends the handle, so that people with the same name seldom want the same one. */
export function join(faker: Faker, suffix = faker.string.numeric(4)): Action {
  const firstName = faker.person.firstName();
  const lastName = faker.person.lastName();
  const handle = `${firstName}${suffix}`;
  return {
    name: 'join',
    document: documents.join,
    input: {
      handle: handle.toLowerCase().replaceAll(/[^a-z0-9]/g, ''),
      name: `${firstName} ${lastName}`,
      bio: bio(faker),
      properties: { city: faker.location.city(), invented: true },
    },
  };
}

export interface FoundUser {
  readonly id: string;
  readonly handle: string;
  readonly properties: Readonly<Record<string, unknown>>;
}

/** Whether a user looks like those of `join`. The bot must not act as real people, edit their statuses or delete them. */
export function isInvented({ handle, properties }: Omit<FoundUser, 'id'>): boolean {
  if (properties['invented'] === true) return true;
  // For stored data of 0.2.1: its people have no such mark.
  return /^[a-z]+\.[a-z]+\.[a-z0-9]{5}$/.test(handle) && typeof properties['city'] === 'string';
}

/** Whether an invented user came with a bot. The handles of the demo graph have no suffix. */
export function hasJoined({ handle }: Pick<FoundUser, 'handle'>): boolean {
  return /\d{4}$/.test(handle);
}

export function post(faker: Faker, author: string, text = sentence(faker)): Action {
  return {
    name: 'post',
    document: documents.post,
    input: { author, text },
  };
}

function reply(faker: Faker, author: string, inReplyTo: string): Action {
  const action = post(faker, author);
  return { ...action, input: { author, text: faker.helpers.arrayElement(answers), inReplyTo } };
}

function edit(faker: Faker, known: KnownGraph): Action {
  if (known.statuses.length === 0 || faker.datatype.boolean()) {
    const id = faker.helpers.arrayElement(known.people);
    return { name: 'edit', document: documents.editBio, input: { id, bio: bio(faker) } };
  }
  const id = faker.helpers.arrayElement(known.statuses);
  return { name: 'edit', document: documents.editStatus, input: { id, text: sentence(faker) } };
}

/** Without the emoji that the generator appends, because not every screen can show them. */
function bio(faker: Faker): string {
  return faker.person
    .bio()
    .replaceAll(/[^\p{L}\p{N}\p{P} ]/gu, '')
    .trim();
}

/** The id of the entity that a `join` or a `post` created. */
export function createdId({ result }: ActionResult): string | null {
  return result.user?.id ?? result.status?.id ?? null;
}
