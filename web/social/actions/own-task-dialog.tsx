import { useNavigate, useRouterState } from '@tanstack/react-router';
import { useState, useId, type ReactNode, type FormEvent } from 'react';
import { StatusDocument, PersonDocument } from '../../generated/graphql.ts';
import type { StatusHeadFragment, PersonHeadFragment } from '../../generated/graphql.ts';
import { FormEnd } from '../../parts/form-parts.tsx';
import { Modal } from '../../parts/modal.tsx';
import { useObservable } from '../../parts/observable.ts';
import { isPicture } from '../../parts/picture.tsx';
import { EmptyPanel, ErrorPanel, Skeleton } from '../../parts/states.tsx';
import { useLast, useSteadyQuery } from '../../connection/steady-query.ts';
import { UNDO_MS } from '../../parts/toasts.ts';
import { UnsavedNote, useUnsaved } from '../../parts/unsaved.tsx';
import { PictureField } from '../pictures/picture-field.tsx';
import { useActingPerson } from './acting-person.ts';
import { useSending } from './attempts.ts';
import { deleteLater } from './deletions.ts';
import { ownTask, type OwnTask } from './own-tools.tsx';
import { updateStatus, updatePerson } from './own-actions.ts';
import { PROFILE_MISTAKES, ProfileFields } from './acting-person-dialog.tsx';

const TITLES = {
  edit: { status: 'Edit status', profile: 'Edit profile' },
  delete: { status: 'Delete this status?', profile: 'Delete your profile?' },
};

const close = (): void => ownTask.set(null);

/** The dialog in which readers edit or delete their profile or one of their statuses. */
export function OwnTaskDialog(): ReactNode {
  const task = useObservable(ownTask);
  if (task === null) return null;
  const { does, kind, id } = task;
  return (
    <Modal title={TITLES[does][kind]} isWrittenIn={does === 'edit'} onClose={close}>
      {does === 'delete' ? <Deletion task={task} /> : null}
      {does === 'edit' && kind === 'status' ? <EditStatus id={id} /> : null}
      {does === 'edit' && kind === 'profile' ? <EditProfile id={id} /> : null}
    </Modal>
  );
}

const WARNINGS = {
  status: 'It disappears for everybody, with its likes.',
  profile: 'Your friendships and likes are deleted too. What you posted stays, by a deleted user.',
};

function Deletion({ task }: { readonly task: OwnTask }): ReactNode {
  const { kind, id } = task;
  const me = useActingPerson();
  const navigate = useNavigate();
  const isShown = useRouterState({ select: ({ location }) => location.pathname.endsWith(`/${id}`) });
  const remove = async (): Promise<void> => {
    close();
    deleteLater(task);
    // Leave the page of the deleted status or profile.
    if (isShown && kind === 'status' && me !== null) await navigate({ to: '/u/$id', params: { id: me.id } });
    else if (isShown) await navigate({ to: '/' });
  };
  return (
    <>
      <p>
        {WARNINGS[kind]} You can undo this for {UNDO_MS / 1_000} seconds.
      </p>
      <div className="buttons">
        <button type="button" className="button button-danger" onClick={() => void remove()}>
          Delete
        </button>
        <button type="button" className="button" onClick={close}>
          Cancel
        </button>
      </div>
    </>
  );
}

function EditStatus({ id }: { readonly id: string }): ReactNode {
  const [{ data, error }, readAgain] = useSteadyQuery({ query: StatusDocument, variables: { id } });
  // A version that was refused because somebody else has changed the status. The form begins again with the newer one.
  const [refused, setRefused] = useState<string | null>(null);
  const status = useLast(data?.status);
  if (status !== null) {
    const { version } = status;
    const onConflict = (edited: string): void => {
      setRefused(edited);
      readAgain();
    };
    const key = refused === null || refused === version ? 'first' : version;
    return <StatusForm key={key} status={status} onConflict={onConflict} />;
  }
  if (data !== undefined) return <EmptyPanel>This status was deleted.</EmptyPanel>;
  return error === undefined ? <Skeleton rows={1} kind="card" /> : <ErrorPanel error={error} onRetry={readAgain} />;
}

interface StatusFormProps {
  readonly status: StatusHeadFragment;
  /** Somebody else has changed the status since this version, which the reader edited. */
  readonly onConflict: (edited: string) => void;
}

function StatusForm(props: StatusFormProps): ReactNode {
  // The status as it was when the reader began: a change by another tab in the meantime must not be overwritten.
  const [status] = useState(props.status);
  const unsaved = useUnsaved(`status ${status.id}`, { text: status.text });
  const { text } = unsaved.fields;
  const { isSending, problem, setProblem, send } = useSending();
  const done = (): void => {
    unsaved.forget();
    close();
  };
  const save = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const wanted = text.trim();
    if (isSending) return;
    if (wanted === '') return setProblem('A status needs a text.');
    if (wanted === status.text) return done();
    const change = { text: wanted };
    const outcome = await send(change, ({ key }) =>
      updateStatus(status.id, 'Changed the status', { key, change, ifVersion: status.version }),
    );
    if ('data' in outcome) done();
    else if (outcome.failure.code === 'CONFLICT') props.onConflict(status.version);
  };
  return (
    <form className="edit" onSubmit={(event) => void save(event)}>
      <UnsavedNote of={unsaved} />
      <textarea
        autoFocus
        dir="auto"
        rows={6}
        aria-label="Text of the status"
        aria-invalid={problem !== null}
        value={text}
        onChange={(event) => {
          unsaved.write({ text: event.target.value });
          setProblem(null);
        }}
      />
      <FormEnd does="Save" problem={problem} isSending={isSending} onCancel={close} />
    </form>
  );
}

function EditProfile({ id }: { readonly id: string }): ReactNode {
  const [{ data, error }, readAgain] = useSteadyQuery({ query: PersonDocument, variables: { id } });
  const person = useLast(data?.user);
  if (person !== null) return <ProfileForm person={person} />;
  if (data !== undefined) return <EmptyPanel>This profile was deleted.</EmptyPanel>;
  return error === undefined ? <Skeleton rows={2} kind="card" /> : <ErrorPanel error={error} onRetry={readAgain} />;
}

function ProfileForm(props: { readonly person: PersonHeadFragment }): ReactNode {
  const [person] = useState(props.person);
  const unsaved = useUnsaved(`profile ${person.id}`, {
    name: person.name,
    handle: person.handle,
    bio: person.bio ?? '',
    picture: isPicture(person.properties['picture']) ? person.properties['picture'] : '',
  });
  const { name, handle, bio, picture } = unsaved.fields;
  const { isSending, problem, setProblem, send } = useSending();
  const bioId = useId();
  const done = (): void => {
    unsaved.forget();
    close();
  };
  const save = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (isSending) return;
    const wanted = { name: name.trim(), handle: handle.trim(), bio: bio.trim() };
    // Only what the reader changed is sent, so that nothing else is overwritten.
    const change = {
      ...(wanted.name === person.name ? {} : { name: wanted.name }),
      ...(wanted.handle === person.handle ? {} : { handle: wanted.handle }),
      ...(wanted.bio === (person.bio ?? '') ? {} : { bio: wanted.bio === '' ? null : wanted.bio }),
      ...(picture === (person.properties['picture'] ?? '') ? {} : { picture: picture === '' ? null : picture }),
    };
    if (Object.keys(change).length === 0) return done();
    const outcome = await send(change, ({ key }) =>
      updatePerson(person.id, 'Profile saved', { change, key, mistakes: PROFILE_MISTAKES }),
    );
    if ('data' in outcome) done();
  };
  return (
    <form className="edit" onSubmit={(event) => void save(event)} onChange={() => setProblem(null)}>
      <UnsavedNote of={unsaved} />
      <PictureField
        person={{ ...person, name, properties: { picture } }}
        onChange={(changed) => unsaved.write({ picture: changed })}
      />
      <div className="fields">
        <ProfileFields profile={unsaved.fields} onChange={unsaved.write} />
        <label htmlFor={bioId}>About you</label>
        <textarea
          id={bioId}
          dir="auto"
          rows={4}
          value={bio}
          onChange={(event) => unsaved.write({ bio: event.target.value })}
        />
      </div>
      <FormEnd does="Save" problem={problem} isSending={isSending} onCancel={close} />
    </form>
  );
}
