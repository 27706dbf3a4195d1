import { useId, useRef, useState, type FormEvent, type ReactNode } from 'react';
import type { TypedDocumentNode } from 'urql';
import { GraphError } from '#server/client/client.ts';
import { graph } from '../connection/page-client.ts';
import { useMay } from '../connection/token.ts';
import {
  AddNodeDocument,
  PromoteNodeDocument,
  RemoveNodeDocument,
  TransferLeadershipDocument,
} from '../generated/later/graphql.ts';
import { ActionForm, Field } from '../parts/form-parts.tsx';
import { Modal } from '../parts/modal.tsx';
import { useAction } from '../parts/use-action.ts';
import { useUnsaved } from '../parts/unsaved.tsx';
import type { NodeReading } from './telemetry/cluster-reading.ts';

/** A button that opens the list of members, where they can be changed while the cluster runs. */
export function Members(props: { readonly readings: readonly NodeReading[] }): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const mayOperate = useMay('operate');
  return (
    <>
      <button type="button" className="button" disabled={!mayOperate} onClick={() => setIsOpen(true)}>
        Manage nodes
      </button>
      {isOpen ? <MembersDialog readings={props.readings} onClose={() => setIsOpen(false)} /> : null}
    </>
  );
}

/** Starts a change of members, unless one is under way. `doing` and `done` are shown while it runs and afterwards. */
type Act = (texts: { readonly doing: string; readonly done: string }, act: () => Promise<void>) => void;

function MembersDialog(props: { readonly readings: readonly NodeReading[]; readonly onClose: () => void }): ReactNode {
  const { isSending, problem, run } = useAction();
  const [note, setNote] = useState('');
  const act: Act = ({ doing, done }, begin) =>
    run(async () => {
      setNote(doing);
      await begin();
      setNote(done);
    });
  return (
    <Modal title="Nodes of the cluster" onClose={props.onClose}>
      <ul tabIndex={-1} className="members" aria-label="Members">
        {props.readings.map((reading) => (
          <Member key={reading.node.id} reading={reading} isBusy={isSending} onAct={act} />
        ))}
      </ul>
      <NewMemberForm isBusy={isSending} onAct={act} />
      <p role="status" className={problem === null ? 'members-note faint' : 'members-note problem'}>
        {problem ?? note}
      </p>
    </Modal>
  );
}

interface MemberProps {
  readonly reading: NodeReading;
  readonly isBusy: boolean;
  readonly onAct: Act;
}

/** Unavailable buttons have `aria-disabled`, not `disabled`: a button that becomes `disabled` when it is pressed loses the focus. */
function Member({ reading: { node, status }, isBusy, onAct }: MemberProps): ReactNode {
  const [isAsked, setIsAsked] = useState(false);
  const row = useRef<HTMLLIElement>(null);
  const { id } = node;
  const promotion = node.voter
    ? {
        name: 'Make leader',
        isOff: isBusy || status !== 'follower',
        doing: `Making ${id} the leader`,
        done: `${id} is the leader.`,
        act: () => change(TransferLeadershipDocument, { to: id }),
      }
    : {
        name: 'Make voter',
        isOff: isBusy,
        doing: `Waiting for ${id} to catch up`,
        done: `${id} is a voter.`,
        act: () => change(PromoteNodeDocument, { id }),
      };
  const remove = async (): Promise<void> => {
    const list = row.current?.parentElement;
    setIsAsked(false);
    onAct({ doing: `Removing ${id}`, done: `${id} was removed. You can stop its process.` }, async () => {
      await change(RemoveNodeDocument, { id });
      // The row disappears, and the focus with it, so the list takes the focus.
      list?.focus();
    });
  };
  return (
    <li ref={row}>
      <span className="figure">{id}</span>
      <span className="faint grows">{memberWords(node.voter, status)}</span>
      <button
        type="button"
        className="button"
        aria-label={`${promotion.name}: ${id}`}
        aria-disabled={promotion.isOff}
        onClick={() => promotion.isOff || onAct(promotion, promotion.act)}
      >
        {promotion.name}
      </button>
      <button
        type="button"
        className="button"
        aria-label={`Remove ${id}`}
        aria-disabled={isBusy}
        onClick={() => setIsAsked(!isBusy)}
      >
        Remove
      </button>
      {isAsked && (
        <Modal title={`Remove ${id}?`} onClose={() => setIsAsked(false)}>
          <ActionForm does="Remove the node" tone="danger" act={remove} onCancel={() => setIsAsked(false)}>
            <p>It leaves the cluster for good. To take it out for a while, unplug it instead.</p>
          </ActionForm>
        </Modal>
      )}
    </li>
  );
}

function memberWords(isVoter: boolean, status: NodeReading['status']): string {
  if (status === 'unreachable') return isVoter ? 'voter, unreachable' : 'learner, unreachable';
  if (status === 'leader') return 'leader';
  return isVoter ? 'voter' : 'learner';
}

const NO_MEMBER = { id: '', peerUrl: '', publicUrl: '' };

function NewMemberForm({ isBusy, onAct }: Omit<MemberProps, 'reading'>): ReactNode {
  const { fields, write } = useUnsaved('new node', NO_MEMBER);
  const [voter, setVoter] = useState(true);
  const hintId = useId();
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    const done = `${fields.id} was added as a ${voter ? 'voter' : 'learner'}.`;
    // For a voter this takes until the node has copied the log.
    onAct({ doing: `Adding ${fields.id}; it is copying the log`, done }, async () => {
      await change(AddNodeDocument, { ...fields, voter });
      write(NO_MEMBER);
    });
  };
  const field = (name: 'id' | 'peerUrl' | 'publicUrl', label: string, example: string): ReactNode => (
    <Field
      label={label}
      autoComplete="off"
      spellCheck={false}
      placeholder={example}
      value={fields[name]}
      onWrite={(text) => write({ [name]: text })}
    />
  );
  return (
    <form className="edit members-form" aria-label="Add a node" aria-describedby={hintId} onSubmit={submit}>
      <h3>Add a node</h3>
      <p id={hintId} className="faint">
        Start the node, with an empty data folder, before or after adding it.
      </p>
      {field('id', 'Name', 'n4')}
      {field('peerUrl', 'Address for the other nodes', '127.0.0.1:4103')}
      {field('publicUrl', 'URL for clients', 'http://127.0.0.1:4003')}
      <label className="check">
        <input type="checkbox" checked={voter} onChange={(event) => setVoter(event.target.checked)} />
        Make it a voter once it has caught up
      </label>
      <button type="submit" className="button" aria-disabled={isBusy}>
        Add
      </button>
    </form>
  );
}

/** Adding waits until the new node has caught up, and removing a leader until another one leads. */
const TIMEOUT_MS = 45_000;

async function change<Variables extends object>(query: TypedDocumentNode<unknown, Variables>, variables: Variables) {
  const { errors: [error] = [] } = await graph.ask({ query, variables, timeoutMs: TIMEOUT_MS });
  if (error) throw new GraphError([{ ...error, message: `${error.message} (${error.extensions.code})` }]);
}
