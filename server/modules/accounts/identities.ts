/** The identities of an account: who its person is at the providers of OpenID Connect. An account has at most one for each issuer. */
import { GraphError } from '#server/graph/errors.ts';

/** The keys that find a person by an identity. For stored data of 0.2.1: a key may have outlived it, so whoever finds a person compares it. */
export const identityKeys = '__Identity';

export type Identity = {
  /** A hash of issuer and subject, and a key in `identityKeys`. */
  readonly id: string;
  /** For stored data of 0.5.0: null, since that release had one provider and did not store it. */
  readonly issuer: string | null;
};

/** The part of an account that holds them. */
export type StoredIdentities = {
  /** The id of the first one. For stored data of 0.5.0: its accounts have only this. */
  readonly identity?: string | null;
  /** All of them. They count only while the first is `identity`. */
  readonly identities?: readonly Identity[];
  /** The ids of those that were last removed all at once, as by a reset. They sign nobody in. */
  readonly formerIdentities?: readonly string[];
};

export type IdentityChange = {
  /** Removes all identities. */
  readonly identity?: null;
  /** Replaces the one of the same issuer. */
  readonly newIdentity?: Identity;
  readonly removedIdentities?: readonly string[];
  /** The id of an identity that the account must still have afterwards. */
  readonly keptIdentity?: string;
};

export function identitiesOf(account: StoredIdentities | null): readonly Identity[] {
  const { identities = [], identity = null } = account ?? {};
  if (identity === null) return [];
  return identities[0]?.id === identity ? identities : [{ id: identity, issuer: null }];
}

export function hasIdentity(account: StoredIdentities | null, id: string): boolean {
  return identitiesOf(account).some((each) => each.id === id);
}

/** What a change replaces in the account. Throws GraphError. */
export function changedIdentities(present: StoredIdentities | null, change: IdentityChange): StoredIdentities {
  const { identity, keptIdentity, newIdentity, removedIdentities } = change;
  if (identity !== undefined) {
    const formerIdentities = identitiesOf(present).map(({ id }) => id);
    return { identity, identities: [], ...(formerIdentities.length > 0 && { formerIdentities }) };
  }
  if (newIdentity === undefined && removedIdentities === undefined) return {};
  const kept = identitiesOf(present).filter(
    ({ id, issuer }) => !removedIdentities?.includes(id) && id !== newIdentity?.id && issuer !== newIdentity?.issuer,
  );
  if (keptIdentity !== undefined && !kept.some(({ id }) => id === keptIdentity))
    throw new GraphError(
      'FORBIDDEN',
      'this may be your last way to sign in: give your password, or use another provider',
    );
  const identities = newIdentity === undefined ? kept : [...kept, newIdentity];
  return { identity: identities[0]?.id ?? null, identities };
}
