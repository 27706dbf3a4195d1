import type { ReactNode } from 'react';
import { OwnProperties, Properties } from '../../chunks.tsx';
import type { PersonHeadFragment } from '../../generated/graphql.ts';
import { useActingPerson } from '../actions/acting-person.ts';
import { updatePerson, type EntityChange } from '../actions/own-updates.ts';
import { useSeesEngine } from '../../parts/use-sees-engine.ts';
import { formatTime } from '../../parts/format.ts';

const TEXTS: ReadonlySet<string> = new Set(['name', 'handle', 'bio']);
const NEEDED: ReadonlySet<string> = new Set(['name', 'handle']);

/** The details of a person. Readers can change their own. */
export function PersonProperties({ person }: { readonly person: PersonHeadFragment }): ReactNode {
  const me = useActingPerson();
  const plain = useSeesEngine() ? null : <p>Joined on {formatTime(person.createdAt)}.</p>;
  if (me?.id !== person.id) return plain ?? <Properties entity={person} />;
  const update = (what: string, change: EntityChange) => updatePerson(person.id, `Changed ${what}`, change);
  return plain ?? <OwnProperties entity={person} texts={TEXTS} needed={NEEDED} update={update} />;
}
