import type { Faker } from '@faker-js/faker';
import { answers, sentence } from './texts.ts';

/** The people and statuses that the bot knows. Bounded, so that a bot can run for years. */
export class KnownGraph {
  readonly people: string[] = [];
  readonly statuses: string[] = [];
  /** Whether the schema of the cluster has replies: an app may have declared something else under their names. */
  hasReplies = false;

  static readonly peopleMax = 2_000;
  static readonly statusesMax = 5_000;

  addPerson(id: string): void {
    pushBounded(this.people, id, KnownGraph.peopleMax);
  }

  addStatus(id: string): void {
    pushBounded(this.statuses, id, KnownGraph.statusesMax);
  }

  forget(id: string): void {
    for (const list of [this.people, this.statuses]) {
      const index = list.indexOf(id);
      if (index >= 0) list.splice(index, 1);
    }
  }
}

function pushBounded(list: string[], id: string, max: number): void {
  if (list.includes(id)) return;
  list.push(id);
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

/** Draws the next action from the seeded generator. The same seed with the same answers gives the same actions. */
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
      const [user, friend] = faker.helpers.arrayElements(known.people, 2);
      return { name, document: documents[name], input: { user, friend } };
    }
    case 'post':
      return known.hasReplies && known.statuses.length > 0 && faker.datatype.boolean(replyShare)
        ? reply(faker, person(), status())
        : post(faker, person());
    case 'like':
    case 'unlike':
      return { name, document: documents[name], input: { user: person(), status: status() } };
    case 'edit':
      return edit(faker, known);
    case 'leave':
      return leave(person());
  }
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
      handle: handle.toLowerCase().replaceAll(/[^a-z0-9.]/g, ''),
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

function leave(id: string): Action {
  return { name: 'leave', document: documents.leave, input: { id } };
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
