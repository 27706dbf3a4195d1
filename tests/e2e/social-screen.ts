// Compares every count and list on a page of the social graph with what the API answers to the same reader.
import type { Page } from 'playwright-core';
import type { Client } from '#server/client/client.ts';

export interface Reader {
  readonly id: string;
  readonly graph: Client;
  readonly hasAccount: boolean;
}

interface Card {
  readonly id: string;
  readonly likes: number;
  readonly isLiked: boolean;
  readonly replies: number;
  readonly answers: string | null;
}

interface List {
  readonly entries: readonly string[];
  /** The number on the button for new entries. */
  readonly held: number;
  readonly hasMore: boolean;
}

interface Screen {
  readonly url: string;
  readonly isBusy: boolean;
  readonly title: string;
  readonly cards: readonly Card[];
  readonly main: List;
  readonly aside: List;
  readonly asideTitle: string;
  readonly tabs: readonly number[];
  readonly buttons: readonly string[];
  readonly friendCounts: readonly number[];
}

const readScreen = `{
  const all = (selector, within = document) => [...(within?.querySelectorAll(selector) ?? [])];
  const idOf = (link) => link?.pathname.split('/').at(-1) ?? null;
  const numberIn = (element) => Number(/\\d+/.exec(element?.textContent ?? '')?.[0] ?? 0);
  const entryOf = (line) =>
    (line.querySelector('.card-reason') ? 'liked ' : '') + idOf(line.querySelector('[data-open], .person-link'));
  const listIn = (box) => ({
    entries: all('.paged :is([data-card], .person-line)', box).map(entryOf),
    held: numberIn(box?.querySelector('[data-show-new]')),
    hasMore: all('.paged-more', box).length > 0,
  });
  ({
    url: location.href,
    isBusy: all('main :is([aria-busy=true], [role=alert]), .toast-warn').length > 0,
    title: document.querySelector('main h1')?.textContent ?? '',
    cards: all('.card-acts').map((acts) => ({
      id: idOf(acts.querySelector('a')),
      likes: numberIn(acts.querySelector('[data-like]')),
      isLiked: acts.querySelector('[data-like]').ariaPressed === 'true',
      replies: numberIn(acts.querySelector('a')),
      answers: idOf(acts.closest('[data-card], .page').querySelector(':scope > a.replied-to')),
    })),
    main: listIn(document.querySelector('.page-columns > section')),
    aside: listIn(document.querySelector('.page-aside')),
    asideTitle: document.querySelector('.page-aside > h2')?.textContent ?? '',
    tabs: all('.person-page .view-link .figure').map(numberIn),
    buttons: all('.person-actions button').map((button) => button.textContent).filter((text) => !text.startsWith('Switch')),
    friendCounts: all('.page-aside [title=friends]').map(numberIn),
  })
}`;

interface Ids {
  readonly nodes: readonly { readonly id: string }[];
}

const ids = '(first: 1000) { nodes { id } }';
const idsIn = (list: Ids | undefined): readonly string[] => list?.nodes.map(({ id }) => id) ?? [];

/** What differs between the page and the API, in words. */
export async function differencesOn(page: Page, reader: Reader): Promise<readonly string[]> {
  const screen = await page.evaluate<Screen>(readScreen);
  if (screen.isBusy) return ['the page is busy, or shows an error'];
  const { pathname, searchParams } = new URL(screen.url);
  const [, kind, id = ''] = pathname.split('/');
  const ofPage =
    kind === 's'
      ? ofStatus(screen, reader, id)
      : kind === 'u'
        ? ofPerson(screen, reader, id, searchParams.get('view'))
        : ofHome(screen, reader, searchParams.get('feed') === 'friends');
  return (await Promise.all([ofPage, ...screen.cards.map((card) => ofCard(card, reader))])).flat();
}

/** The answer includes all that any node has acknowledged. */
function read<Data>({ graph }: Reader, fields: string): Promise<Data> {
  return graph.query<Data>(`query @read(consistency: LINEARIZABLE) { ${fields} }`);
}

function differ(what: string, shown: unknown, stored: unknown): readonly string[] {
  const [left, right] = [JSON.stringify(shown), JSON.stringify(stored)];
  return left === right ? [] : [`${what}: the page has ${left}, and the API ${right}`];
}

/** A list shows the first stored entries in their order, and counts exactly those that it leaves out. */
function ofList(what: string, shown: List, stored: readonly string[]): readonly string[] {
  const reached = stored.slice(0, stored.indexOf(shown.entries.at(-1) ?? '') + 1);
  const entries = reached.filter((entry) => shown.entries.includes(entry));
  return differ(what, shown, {
    entries,
    held: reached.length - entries.length,
    hasMore: reached.length < stored.length,
  });
}

async function ofCard(card: Card, reader: Reader): Promise<readonly string[]> {
  const { status } = await read<{ status: { likedBy: Ids; replies: Ids; inReplyTo: { id: string } | null } | null }>(
    reader,
    `status(id: "${card.id}") { likedBy${ids} replies${ids} inReplyTo { id } }`,
  );
  const stored = status && {
    id: card.id,
    likes: status.likedBy.nodes.length,
    isLiked: idsIn(status.likedBy).includes(reader.id),
    replies: status.replies.nodes.length,
    answers: status.inReplyTo?.id ?? null,
  };
  return differ('a status', card, stored);
}

async function ofStatus(screen: Screen, reader: Reader, id: string): Promise<readonly string[]> {
  const { status } = await read<{ status: { text: string; likedBy: Ids; replies: Ids } | null }>(
    reader,
    `status(id: "${id}") { text likedBy${ids} replies${ids} }`,
  );
  if (status === null) return differ('the title', screen.title, 'Status not found');
  return [
    ...differ('the title', screen.title, status.text),
    ...differ('the count of likes', /\d+/.exec(screen.asideTitle)?.[0], String(status.likedBy.nodes.length)),
    ...ofList('the likes', screen.aside, idsIn(status.likedBy)),
    ...ofList('the replies', screen.main, idsIn(status.replies)),
  ];
}

interface Person {
  readonly statuses: Ids;
  readonly friends: Ids;
  readonly likes: Ids;
  readonly mutualFriends: Ids;
  readonly timeline: { readonly edges: readonly { node: { kind: string; status: { id: string } } }[] };
}

async function ofPerson(screen: Screen, reader: Reader, id: string, view: string | null): Promise<readonly string[]> {
  const { user } = await read<{ user: Person }>(
    reader,
    `user(id: "${id}") { statuses${ids} friends${ids} likes${ids} mutualFriends(with: "${reader.id}") { nodes { id } }
      timeline(first: 1000) { edges { node { kind status { id } } } } }`,
  );
  const timeline = user.timeline.edges.map(({ node }) => `${node.kind === 'LIKED' ? 'liked ' : ''}${node.status.id}`);
  const likes = idsIn(user.likes).map((status) => `liked ${status}`);
  const counts = [user.statuses, user.friends, user.likes].map(({ nodes }) => nodes.length);
  const isOwn = id === reader.id;
  return [
    ...differ('the counts', screen.tabs, counts),
    ...ofList('the list', screen.main, view === 'friends' ? idsIn(user.friends) : view === 'likes' ? likes : timeline),
    ...ofList('the mutual friends', screen.aside, isOwn ? [] : idsIn(user.mutualFriends)),
    ...differ('the buttons', screen.buttons, isOwn ? [] : await buttonsFor(reader, id)),
  ];
}

async function buttonsFor(reader: Reader, other: string): Promise<readonly string[]> {
  const lists = reader.hasAccount ? ['friends', 'friendRequests', 'askedFriends', 'blocked', 'muted'] : ['friends'];
  const fields = lists.map((list) => `${list}${ids}`).join(' ');
  const { user } = await read<{ user: Record<string, Ids> }>(reader, `user(id: "${reader.id}") { ${fields} }`);
  const has = (list: string): boolean => idsIn(user[list]).includes(other);
  if (has('blocked')) return ['Unblock'];
  const avoiding = reader.hasAccount ? [has('muted') ? 'Unmute' : 'Mute', 'Block'] : [];
  if (has('friends')) return ['Unfriend', ...avoiding];
  if (has('friendRequests')) return ['Accept friendship', 'Decline', ...avoiding];
  return [has('askedFriends') ? 'Withdraw request' : 'Add friend', ...avoiding];
}

async function ofHome(screen: Screen, reader: Reader, isOfFriends: boolean): Promise<readonly string[]> {
  type Statuses = { readonly nodes: readonly { readonly id: string; readonly author: { readonly id: string } }[] };
  const statuses = '(first: 1000) { nodes { id author { id } } }';
  const stored = await read<{
    statuses: Statuses;
    user: { feed: Statuses; muted?: Ids };
    mostConnected: readonly { id: string; friends: Ids }[];
  }>(
    reader,
    `statuses${statuses} user(id: "${reader.id}") { feed${statuses} ${reader.hasAccount ? `muted${ids}` : ''} }
      mostConnected(first: 10) { id friends${ids} }`,
  );
  const { user, mostConnected } = stored;
  const { nodes } = isOfFriends ? user.feed : stored.statuses;
  const heard = nodes.filter(({ author }) => !idsIn(user.muted).includes(author.id));
  const friendCounts = mostConnected.map(({ friends }) => friends.nodes.length);
  return [
    ...ofList('the statuses', screen.main, idsIn({ nodes: heard })),
    ...ofList('the most connected', screen.aside, idsIn({ nodes: mostConnected })),
    ...differ('their friends', screen.friendCounts, friendCounts),
  ];
}
