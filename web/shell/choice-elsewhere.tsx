import { UserRound } from 'lucide-react';
import type { ReactNode } from 'react';
import { actAs, choiceElsewhere, stayHere, useActingPerson } from '../social/actions/acting-person.ts';
import { usePerson } from '../social/people/use-person.ts';
import { useObservable } from '../parts/observable.ts';

/** Shown when the reader has chosen a different person in another tab. Asks whether to switch in this tab too. */
export function ChoiceElsewhere(): ReactNode {
  const choice = useObservable(choiceElsewhere);
  const me = useActingPerson();
  const here = usePerson(choice && me);
  const there = usePerson(choice?.to ?? null);
  if (choice === null || me === null) return null;
  const { to } = choice;
  return (
    <div className="toast toast-asks" role="group" aria-label="Who are you in this tab?">
      <UserRound size={16} aria-hidden />
      <p>
        {to === null ? (
          'You signed out in another tab.'
        ) : (
          <>
            You are <bdi>{there?.name ?? 'somebody else'}</bdi> in another tab.
          </>
        )}{' '}
        Here you are still <bdi>{here?.name}</bdi>.
      </p>
      <button type="button" className="button" onClick={() => actAs(to)}>
        {to === null ? 'Sign out' : 'Switch'}
      </button>
      <button type="button" className="button" onClick={stayHere}>
        Stay
      </button>
    </div>
  );
}
