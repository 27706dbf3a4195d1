import { Client, subscriptionExchange } from 'urql';
import { useMemo, useSyncExternalStore } from 'react';
import {
  connect,
  urqlTransport,
  type ConnectionState,
  type Endpoint,
  type Operation,
  type Session,
} from '#server/client/client.ts';
import { compareNodeNames } from '../parts/format.ts';
import { indexInAddress, notingAnswers } from './answers.ts';
import { isBesideApp } from './beside-app.ts';
import { keptAnswers } from './kept-answers.ts';
import {
  hasAccounts,
  isNamedByEmail,
  operatorSessionStore,
  providers,
  sessionStore,
  signsInByLink,
} from './session.ts';
import { currentToken, ownRole, waitForToken, type Role } from './token.ts';
import { viewAs, viewedPerson } from './viewed-person.ts';

/**
 * Where the client begins, without a slash at the end: `http://127.0.0.1:4000`. If a proxy serves the client below a path, this includes
 * the path: `https://example.com/graph`. Nodes do not know that path, so the page derives it from its icon, which it names relative to
 * itself.
 */
export const pageRoot = rootOf(document.querySelector<HTMLLinkElement>('link[rel="icon"]'));

/** The path of the client: empty, or `/graph`. */
export const pagePath = new URL(pageRoot).pathname.replace(/\/$/, '');

/** Where the routes of the node begin, such as `/graphql` and `/pictures`. */
export const nodeRoot = isBesideApp ? pageRoot.replace(/\/_$/, '') : pageRoot;

function rootOf(icon: HTMLLinkElement | null): string {
  if (icon === null) return location.origin;
  const { href } = icon;
  // A relative URL would point elsewhere once the reader is on another page.
  icon.href = href;
  return new URL('.', href).href.replace(/\/$/, '');
}

/** How long a query is tried before the page says that it failed. */
const QUERY_TIMEOUT_MS = 10_000;

/** True while the connected node is unplugged or the cluster does not accept changes. Queries then accept whatever data the node has. */
let mayBeStale = false;

/** `appliedIndex`: the state of the connected node. Live queries that wait for a later one begin again. */
export function allowStale(allow: boolean, appliedIndex: number): void {
  const isWaitingInVain = allow && !mayBeStale && appliedIndex < Number(wantedIndex());
  mayBeStale = allow;
  if (isWaitingInVain) connection.retryNow();
}

/** The log index that answers must include: the latest that the page has shown, or the entry named in the URL. Null: any. */
function wantedIndex(): string | null {
  return mayBeStale ? null : String(Math.max(connection.seen, indexInAddress(location)));
}

/** The id of the cluster that the page shows; null until a node has sent it. */
let clusterId: string | null = null;

interface Acknowledgement {
  readonly role: Role;
  /** People sign in with a password. */
  readonly accounts?: boolean;
  readonly isNamedByEmail?: boolean;
  readonly signsInByLink?: boolean;
  readonly providers?: readonly string[];
  readonly instaface: { readonly cluster: string };
}

function onOpen(acknowledged: unknown): void {
  const {
    accounts = false,
    providers: names = [],
    isNamedByEmail: isEmail = false,
    signsInByLink: hasLinks = false,
    role,
    instaface,
  } = acknowledged as Acknowledgement;
  ownRole.set(role);
  providers.set(names);
  signsInByLink.set(hasLinks);
  isNamedByEmail.set(isEmail);
  hasAccounts.set(accounts);
  clusterId ??= instaface.cluster;
  if (instaface.cluster !== clusterId) beginAnew();
}

/**
 * Loads the page again, because another cluster answers at its URL, as after `npm start -- --fresh`. Log indexes that the page remembers,
 * also in its URL, do not exist there: queries would wait for them.
 */
function beginAnew(): void {
  const url = new URL(location.href);
  url.searchParams.delete('at');
  location.replace(url);
}

/** The client of the cluster that apps use, too. */
export const graph = connect(nodeRoot, {
  token: (isRefused) => {
    if (isRefused && viewedPerson !== null) viewAs(null);
    return isRefused ? waitForToken() : currentToken();
  },
  ...(viewedPerson && { as: viewedPerson.subject }),
  storage: isBesideApp ? operatorSessionStore : sessionStore,
  onOpen,
  atLeast: wantedIndex,
  patienceMs: QUERY_TIMEOUT_MS,
  // Readers may watch a node that is cut off. The page says so, and offers another one.
  leavesSilent: false,
});

/** Acts as the person who has signed in. If any tab signs in or out, the page is loaded again, so that it shows only what the reader may see. Drafts survive that. */
export function followSession(actAs: (person: Session['person']) => void): void {
  const whoIsIn = (): string | undefined => graph.session?.person?.id ?? graph.session?.name;
  const first = whoIsIn();
  if (graph.session !== null) actAs(graph.session.person);
  const stop = graph.onSession(() => {
    if (whoIsIn() === first) return;
    stop();
    if (graph.session === null) actAs(null);
    viewAs(null);
  });
}

/** The page's one connection. */
export const { connection } = graph;

/** How a mutation is sent: in `sending` of its context. */
export type SendingOptions = Pick<Operation, 'keepalive' | 'timeoutMs' | 'unansweredMs'>;

/** Carries out any operation of the page. urql uses it, and so do the lists of the social graph. */
export const send = notingAnswers(graph.subscribe);

const transport = urqlTransport({ subscribe: send });

/** Queries, live queries and mutations. */
export const urqlClient = new Client({
  url: `${nodeRoot}/graphql`,
  exchanges: [
    keptAnswers,
    subscriptionExchange({
      ...transport,
      forwardSubscription: (request, operation) => {
        const sending = operation.context['sending'] as SendingOptions | undefined;
        return transport.forwardSubscription({ ...request, ...sending }, operation);
      },
    }),
  ],
});

export function useConnection(): ConnectionState {
  return useSyncExternalStore(connection.onChange, () => connection.state);
}

/** The nodes that the page can connect to, by name. */
export function useEndpoints(): readonly Endpoint[] {
  const endpoints = useSyncExternalStore(connection.onChange, () => connection.endpoints);
  return useMemo(() => endpoints.toSorted((a, b) => compareNodeNames(a.nodeId ?? '', b.nodeId ?? '')), [endpoints]);
}
