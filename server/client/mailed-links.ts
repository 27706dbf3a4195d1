/** Asks for mailed links, and uses them. They are functions instead of methods of the client, so that a bundler can leave them out. */
import type { LinkDescription } from '#schema/account-links.ts';
import { linkDocuments } from '#schema/link-documents.ts';
import { openedUrl } from './hand-over.ts';
import type { Operations } from './operations.ts';
import type { Session } from './session.ts';

/** What `connect` returns. */
interface Client extends Pick<Operations, 'mutate'> {
  untilSessionKnown(): Promise<Session | null>;
  signIn(name: string, password: string): Promise<Session>;
  signInWith(document: string, variables?: object): Promise<Session>;
}

/** A mailed link that can still be used. */
export interface AccountLink extends LinkDescription {
  readonly code: string;
  /** Whether `accept` needs a `password`: the new one for a reset, or the present one to confirm without a session. */
  readonly needsPassword: boolean;
  /**
   * Uses the link up, and signs in. Call it only after a click, since mail scanners open links too. `values`: the
   * `password`, or for `sign-up` the input of the new person. Rejects with `GraphError`.
   */
  readonly accept: (values?: Readonly<Record<string, unknown>>) => Promise<void>;
}

/** Mail filters may encode the `#` and the `=`, and a hash router adds a slash. */
const codeInUrl =
  /(?:#\/?|%(?:25)?23)(?:account-link|confirm-email|reset-password|sign-in|sign-up)(?:=|%(?:25)?3D)([\w.-]*)/i;

/** Whether a router may have removed a code from the URL that the app has neither seen there nor used. */
let mayBeRemoved = true;

/** Empty outside a browser. */
const pageUrl = (): string => (typeof location === 'object' ? location.href : '');

/**
 * Mails a link that signs the owner of an email address in or up. `returnTo`: where they arrive then. Default: this page.
 *
 * @example
 * await requestSignInLink(graph, 'ada@example.org');
 */
export async function requestSignInLink(
  graph: Client,
  email: string,
  returnTo: string | null = pageUrl().replace(codeInUrl, '') || null,
): Promise<void> {
  await graph.mutate(linkDocuments().request, { email, returnTo });
}

/**
 * Reads a mailed link without using it up. Null if the URL has no code. Default: the URL of the page. Rejects with
 * `GraphError`, whose `field` is `code` if the link is used or has expired.
 *
 * @example
 * const link = await readAccountLink(graph);
 * const onClick = () => link?.accept();
 */
export async function readAccountLink(graph: Client, url: string = linkUrl()): Promise<AccountLink | null> {
  const code = codeInUrl.exec(url)?.[1];
  if (code === undefined) return null;
  type Described = { readonly describeAccountLink: LinkDescription };
  const { describeAccountLink: link } = await graph.mutate<Described>(linkDocuments().describe, { code });
  const { email, input, name, purpose } = link;
  const isStranger = (await graph.untilSessionKnown())?.name !== name;
  const needsPassword = purpose === 'reset-password' || (purpose === 'confirm-email' && isStranger && link.hasPassword);
  const document = linkDocuments(input?.type)[purpose];
  const accept: AccountLink['accept'] = async (values = {}) => {
    const { password } = values;
    const variables = input ? { code, input: { ...values, ...input.known } } : { code, password };
    if (purpose === 'confirm-email') {
      await graph.mutate(document, variables);
      if (typeof password === 'string') await graph.signIn(email, password);
    } else await graph.signInWith(document, variables);
    mayBeRemoved = false;
    if (url === pageUrl()) history.replaceState(history.state, '', url.replace(codeInUrl, ''));
  };
  return { ...link, code, needsPassword, accept };
}

function linkUrl(): string {
  const url = pageUrl();
  if (codeInUrl.test(url)) mayBeRemoved = false;
  return url && mayBeRemoved ? openedUrl() : url;
}
