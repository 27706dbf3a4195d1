import { useLive } from '#server/client/react.ts';
import { graph } from '../connection/page-client.ts';

interface OwnAccount {
  readonly email: string | null;
  readonly hasPassword: boolean | null;
  /** The providers that sign the reader in. */
  readonly connected: readonly string[] | null;
}

const OWN_ACCOUNT = `query @live(throttle: 1000) { email: myEmail hasPassword: myAccountHasPassword connected: myOpenIdProviders }`;

/** The ways in which the reader signs in. `email` is undefined until a node has answered, and the forms then take the password. */
export function useOwnAccount() {
  const { data, error } = useLive<OwnAccount>(graph, graph.session === null ? null : OWN_ACCOUNT);
  return { ...data, connected: data?.connected ?? [], error };
}
