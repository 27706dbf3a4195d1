import { useLocation } from '@tanstack/react-router';
import { hasAccounts } from '../connection/session.ts';
import { ownRole } from '../connection/token.ts';
import { useObservable } from './observable.ts';

/** Whether commits, costs and raw properties are shown. Where people have accounts, the social pages show them only to operators. */
export function useSeesEngine(): boolean {
  const isForDevelopers = useLocation({ select: ({ pathname }) => /^\/(data|cluster|playground|bot)/.test(pathname) });
  const [isOfAccounts, role] = [useObservable(hasAccounts), useObservable(ownRole)];
  return isForDevelopers || isOfAccounts === false || role === 'operate';
}
