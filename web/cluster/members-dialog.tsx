import { useId, useState, type FormEvent, type ReactNode } from 'react';
import type { AnyVariables, TypedDocumentNode } from 'urql';
import { failureOf } from '../connection/failure.ts';
import { urqlClient, type SendingOptions } from '../connection/page-client.ts';
import { useMay } from '../connection/token.ts';
import {
  AddNodeDocument,
  PromoteNodeDocument,
  RemoveNodeDocument,
  TransferLeadershipDocument,
} from '../generated/later/graphql.ts';
import { Modal } from '../parts/modal.tsx';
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

type Act = (doing: string, act: () => Promise<Outcome>) => Promise<boolean>;

function MembersDialog(props: { readonly readings: readonly NodeReading[]; readonly onClose: () => void }): ReactNode {
  const [note, setNote] = useState<Outcome | null>(null);
  const [isBusy, setIsBusy] = useState(false);
  const act: Act = async (doing, begin) => {
    if (isBusy) return false;
    setIsBusy(true);
    setNote({ isDone: true, text: doing });
    const outcome = await begin();
    setNote(outcome);
    setIsBusy(false);
    return outcome.isDone;
  };
  return (
    <Modal title="Nodes of the cluster" onClose={props.onClose}>
      <ul tabIndex={-1} className="members" aria-label="Members">
        {props.readings.map((reading) => (
          <Member key={reading.node.id} reading={reading} isBusy={isBusy} onAct={act} />
        ))}
      </ul>
      <NewMemberForm isBusy={isBusy} onAct={act} />
      <p role="status" className={note?.isDone === false ? 'members-note problem' : 'members-note faint'}>
        {note?.text ?? ''}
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
  const [isSure, setIsSure] = useState(false);
  const { id } = node;
  const promotion = node.voter
    ? {
        name: 'Make leader',
        isOff: isBusy || status !== 'follower',
        doing: `Making ${id} the leader`,
        act: () => change(TransferLeadershipDocument, { to: id }, `${id} is the leader.`),
      }
    : {
        name: 'Make voter',
        isOff: isBusy,
        doing: `Waiting for ${id} to catch up`,
        act: () => change(PromoteNodeDocument, { id }, `${id} is a voter.`),
      };
  const remove = () => change(RemoveNodeDocument, { id }, `${id} was removed. You can stop its process.`);
  return (
    <li>
      <span className="figure">{id}</span>
      <span className="faint grows">{memberWords(node.voter, status)}</span>
      <button
        type="button"
        className="button"
        aria-label={`${promotion.name}: ${id}`}
        aria-disabled={promotion.isOff}
        onClick={() => promotion.isOff || void onAct(promotion.doing, promotion.act)}
      >
        {promotion.name}
      </button>
      <button
        type="button"
        className={isSure ? 'button button-danger' : 'button'}
        aria-label={isSure ? `Confirm removal of ${id}` : `Remove ${id}`}
        aria-disabled={isBusy}
        onBlur={() => setIsSure(false)}
        onClick={({ currentTarget }) => {
          const list = currentTarget.closest('ul');
          // The row disappears, and the focus with it, so the list takes the focus.
          if (isSure) void onAct(`Removing ${id}`, remove).then((isDone) => isDone && list?.focus());
          setIsSure(!isSure);
        }}
      >
        {isSure ? 'Confirm' : 'Remove'}
      </button>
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
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const done = `${fields.id} was added as a ${voter ? 'voter' : 'learner'}.`;
    const add = () => change(AddNodeDocument, { ...fields, voter }, done);
    // For a voter this takes until the node has copied the log.
    const isDone = await onAct(`Adding ${fields.id}; it is copying the log`, add);
    if (isDone) write(NO_MEMBER);
  };
  const field = (name: 'id' | 'peerUrl' | 'publicUrl', label: string, example: string): ReactNode => (
    <label>
      {label}
      <input
        type="text"
        required
        autoComplete="off"
        spellCheck={false}
        placeholder={example}
        value={fields[name]}
        onChange={(event) => write({ [name]: event.target.value })}
      />
    </label>
  );
  return (
    <form
      className="members-form"
      aria-label="Add a node"
      aria-describedby={hintId}
      onSubmit={(event) => void submit(event)}
    >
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

/** The result of a change of members, as a sentence for the reader. */
interface Outcome {
  readonly isDone: boolean;
  readonly text: string;
}

/** Adding waits until the new node has caught up, and removing a leader until another one leads. */
const sending: SendingOptions = { timeoutMs: 45_000 };

async function change<Variables extends AnyVariables>(
  document: TypedDocumentNode<unknown, Variables>,
  variables: Variables,
  done: string,
): Promise<Outcome> {
  const { error } = await urqlClient.mutation(document, variables, { sending });
  if (error === undefined) return { isDone: true, text: done };
  const { code, text } = failureOf(error);
  return { isDone: false, text: `${text} (${code})` };
}
