/** What nodes, the client and the plain page agree on about mailed links. */

/** Where nodes serve the plain page. Nodes of 0.6.0 answer with their console there, which takes the same links. */
export const plainPagePath = '/account-link/';

/** The id of the plain page's `main` element. */
export const plainPageId = 'instaface-link';

/** Redirects to the plain page at the site. A client knows only its own URL, where a proxy may pass on only `/graphql`. */
export const plainPageDetour = '/graphql?account-link';

/** Restores the `#` of a link to the app's own page, which some mail filters encode. Null if the path has no such code. */
export function repairedLink(url: string): string | null {
  const match = /^([^?#]*)%(?:25)?23account-link(?:=|%(?:25)?3D)([\w.-]+)/i.exec(url);
  return match && `${match[1]}#account-link=${match[2]}`;
}

/** A value that the input of a new person must have. */
export interface SignUpField {
  readonly name: string;
  /** Its GraphQL type without the `!`, such as `String`. */
  readonly type: string;
  /** The values of an enum. */
  readonly values?: readonly string[] | undefined;
}

/** The answer of `describeAccountLink`. */
export interface LinkDescription {
  readonly purpose: 'confirm-email' | 'reset-password' | 'sign-in' | 'sign-up';
  /** The email address to which the link was sent. */
  readonly email: string;
  /** The name of the account. Null for `sign-up`. */
  readonly name: string | null;
  readonly hasPassword: boolean;
  /** Whether the link takes an unconfirmed account over, which ends its sessions and its other ways to sign in. */
  readonly takesOver: boolean;
  /** The page from which the link was asked for, at an allowed origin. Null if that is not known. */
  readonly returnTo: string | null;
  /** For `sign-up`: the type of the input, the values that are known, and those to ask for. */
  readonly input?: {
    readonly type: string;
    readonly known: Readonly<Record<string, string>>;
    readonly fields: readonly SignUpField[];
  };
}
