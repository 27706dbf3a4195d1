import { useHasAccounts } from '../../connection/session.ts';
import { ownRole } from '../../connection/token.ts';
import { useObservable } from '../../parts/observable.ts';

/** Whether the cluster has accounts, and the reader is known to be an operator. */
export function useSeesAccounts(): boolean {
  return [useHasAccounts(), useObservable(ownRole) === 'operate'].every(Boolean);
}
