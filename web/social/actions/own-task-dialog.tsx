import { useNavigate, useRouterState } from '@tanstack/react-router';
import { useState, type ReactNode, type FormEvent } from 'react';
import { type StatusTextQuery, StatusTextDocument } from '../../generated/later/graphql.ts';
import { ActionForm, FormEnd } from '../../parts/form-parts.tsx';
import { Modal } from '../../parts/modal.tsx';
import { useObservable } from '../../parts/observable.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../../parts/states.tsx';
import { useLast, useSteadyQuery } from '../../connection/steady-query.ts';
import { UNDO_MS } from '../../parts/toasts.ts';
import { UnsavedNote, useUnsaved } from '../../parts/unsaved.tsx';
import { useActingPerson } from './acting-person.ts';
import { useSending } from './attempts.ts';
import { deleteLater } from './deletions.ts';
import { ownTask } from './own-tools.ts';
import { updateStatus } from './own-updates.ts';

const TITLES = { edit: 'Edit status', delete: 'Delete this status?' };

const close = (): void => ownTask.set(null);

/** The dialog in which readers edit or delete one of their statuses. */
export function OwnTaskDialog(): ReactNode {
  const task = useObservable(ownTask);
  if (task === null) return null;
  const { does, id } = task;
  return (
    <Modal title={TITLES[does]} isWrittenIn={does === 'edit'} onClose={close}>
      {does === 'delete' ? <Deletion id={id} /> : <EditStatus id={id} />}
    </Modal>
  );
}

function Deletion({ id }: { readonly id: string }): ReactNode {
  const me = useActingPerson();
  const navigate = useNavigate();
  const isShown = useRouterState({ select: ({ location }) => location.pathname.endsWith(`/${id}`) });
  const remove = async (): Promise<void> => {
    close();
    void deleteLater({ kind: 'status', id });
    // Leave the page of the deleted status.
    if (isShown && me !== null) await navigate({ to: '/u/$id', params: { id: me.id } });
  };
  return (
    <ActionForm does="Delete" tone="danger" act={remove} onCancel={close}>
      <p>It disappears for everybody, with its likes. You can undo this for {UNDO_MS / 1_000} seconds.</p>
    </ActionForm>
  );
}

function EditStatus({ id }: { readonly id: string }): ReactNode {
  const [{ data, error }, readAgain] = useSteadyQuery({ query: StatusTextDocument, variables: { id } });
  const status = useLast(data?.status);
  if (status !== null) return <StatusForm status={status} />;
  if (data !== undefined) return <EmptyPanel>This status was deleted.</EmptyPanel>;
  return error === undefined ? <Skeleton rows={1} kind="card" /> : <ErrorPanel error={error} onRetry={readAgain} />;
}

/** If somebody else changes the text meanwhile, the form says so, and the first attempt to save is refused. */
function StatusForm({ status }: { readonly status: NonNullable<StatusTextQuery['status']> }): ReactNode {
  const unsaved = useUnsaved(`status ${status.id}`, { text: status.text });
  const { text } = unsaved.fields;
  const { isSending, problem, setProblem, send } = useSending();
  // The version that the reader has begun to change. Null: they have changed none, or were told of a newer one.
  const [edited, setEdited] = useState<string | null>(null);
  const done = (): void => {
    unsaved.forget();
    close();
  };
  const save = (event: FormEvent): void => {
    event.preventDefault();
    const change = { text: text.trim() };
    if (change.text === '') return setProblem('A status needs a text.');
    if (change.text === status.text) return done();
    send(
      change,
      ({ key }) => updateStatus(status.id, 'Changed the status', { key, change, ifVersion: edited ?? status.version }),
      (outcome) => ('data' in outcome ? done() : outcome.failure.code === 'CONFLICT' && setEdited(null)),
    );
  };
  return (
    <form className="edit" onSubmit={save}>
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
          setEdited(edited ?? status.version);
          setProblem(null);
        }}
      />
      <FormEnd does="Save" problem={problem} isSending={isSending} onCancel={close} />
    </form>
  );
}
