import { useLocation } from '@tanstack/react-router';
import { Eye } from 'lucide-react';
import { useEffect, useState, type ReactNode } from 'react';
import { createPortal } from 'react-dom';
import { connect } from '#server/client/client.ts';
import { connection, graph } from '../../connection/page-client.ts';
import { sessionStore, useHasAccounts } from '../../connection/session.ts';
import { currentToken, ownRole } from '../../connection/token.ts';
import { viewAs, viewedPerson } from '../../connection/viewed-person.ts';
import { Modal } from '../../parts/modal.tsx';
import { useObservable } from '../../parts/observable.ts';
import { showFailure } from '../../parts/toasts.ts';
import { actAs, actingPerson } from '../../social/actions/acting-person.ts';
import { useHasOwnTypes, useIsSocial } from '../../social/use-declared.ts';
import { EntityPicker } from '../entity-picker.tsx';
import { labelOfType, readReference, type EntityType } from '../entity-types.ts';
import { useEntityTypes } from '../use-entity-types.ts';
import { useApp } from './use-app.ts';
import '../../styles/rights.css';

/** Says whose rights the page has, wherever that may not be the person in the top bar. */
export function RightsChip(): ReactNode {
  const role = useObservable(ownRole);
  const isOfAccounts = useHasAccounts();
  const { pathname, search } = useLocation();
  const isAboutData = (useHasOwnTypes() && pathname === '/' && !search.feed) || /^\/(data|playground)/.test(pathname);
  const { subject } = useApp();
  if (viewedPerson !== null || (role === 'operate' && subject !== null)) return <Choice />;
  if (role === null || !isAboutData) return null;
  const own = graph.session?.name ?? (isOfAccounts && currentToken() === null ? 'visitor' : `${role} token`);
  return <p className="rights">{rightsOf(role === 'operate' ? 'operator' : own)}</p>;
}

function rightsOf(name: string): ReactNode {
  return (
    <>
      <Eye size={15} className="chip-text" aria-hidden />
      <span>
        <span className="chip-text">Viewing </span>as <bdi>{name}</bdi>
      </span>
    </>
  );
}

/** For operators, who can take the rights of any person. */
function Choice(): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const { types } = useEntityTypes();
  const { type: name = '', property = '' } = useApp().subject ?? {};
  const type = types.find((each) => each.type === name);
  const isProfile = useIsSocial() === true && name === 'User';
  const isOfAccounts = useHasAccounts();
  const isConnected = useObservable(ownRole) !== null;
  // Without accounts, the chosen profile is the person whose rules apply.
  const followsProfile = isProfile && !isOfAccounts;
  const profile = useObservable(actingPerson);
  const wanted = (followsProfile ? profile : viewedPerson)?.id ?? null;
  useEffect(() => {
    if (type !== undefined && isConnected) void takeRights(wanted, type, property);
    if (isOfAccounts && viewedPerson !== null) actingPerson.set(viewedPerson);
  }, [wanted, type, property, isConnected, isOfAccounts]);
  const choose = (id: string | null): void => {
    setIsOpen(false);
    if (followsProfile) actAs(id === null ? null : { id });
    else if (type === undefined) viewAs(null);
    else void takeRights(id, type, property);
  };
  return (
    <>
      <button type="button" className="rights" data-other={viewedPerson !== null} onClick={() => setIsOpen(true)}>
        {rightsOf(viewedPerson?.label ?? 'operator')}
      </button>
      {isOpen &&
        createPortal(
          <Modal title="View as a person" isWrittenIn onClose={() => setIsOpen(false)}>
            <p>No rules apply to an operator. As a person, this tab reads and changes only what that person may.</p>
            {viewedPerson === null ? null : (
              <button type="button" className="button button-primary" onClick={() => choose(null)}>
                View as operator again
              </button>
            )}
            <div className="form-row">
              <EntityPicker
                label="Person"
                among={[name]}
                types={types}
                written=""
                onWrite={(written) => choose(readReference(written)?.id ?? null)}
              />
            </div>
          </Modal>,
          document.body,
        )}
    </>
  );
}

/** Reads the subject with the operator's own rights, because rules may hide it from the person who is viewed now. */
async function takeRights(id: string | null, type: EntityType, property: string): Promise<void> {
  if (id === null) return viewedPerson === null ? undefined : viewAs(null);
  const origins = [connection.origin, ...connection.endpoints.map(({ origin }) => origin)];
  const own = connect([...new Set(origins)], {
    token: currentToken,
    storage: sessionStore,
    atLeast: () => `${connection.seen}`,
  });
  const query = `query ($id: ID!) { person: ${type.singular}(id: $id) { subject: ${property} label: ${labelOfType(type)?.name ?? property} } }`;
  try {
    const { person } = await own.query<{ person: Record<'subject' | 'label', string | null> | null }>(query, { id });
    if (person === null) return await takeRights(null, type, property);
    if (!person.subject) throw new Error(`this person has no ${property}`);
    const { subject, label } = person;
    if (id !== viewedPerson?.id || subject !== viewedPerson.subject) viewAs({ id, subject, label: label ?? subject });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    showFailure('', { error: undefined, otherwise: `The page keeps its rights: ${reason}.`, retry: null });
  }
}
