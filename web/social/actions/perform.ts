import { CombinedError, type TypedDocumentNode } from 'urql';
import { newKey } from '#server/client/idempotency-key.ts';
import { failureOf, type Failure } from '../../connection/failure.ts';
import { urqlClient, type SendingOptions } from '../../connection/page-client.ts';
import { PersonByIdDocument, type CommitNoteFragment } from '../../generated/graphql.ts';
import { formatCount, formatMs } from '../../parts/format.ts';
import { dismissToast, showToast } from '../../parts/toasts.ts';
import { actingPerson, type ActingPerson } from './acting-person.ts';

export type Outcome<Data> = { readonly data: Data } | { readonly failure: Failure };

/** An earlier attempt that is repeated, with its key and for the person who made it, even if the reader acts as another one by now. */
export interface Repeated {
  readonly me: ActingPerson;
  readonly key: string;
}

/** The result of a document with one mutation. */
export type Committed = Readonly<Record<string, { readonly commit: CommitNoteFragment } | null>>;

export interface Act<Data extends Committed> {
  readonly document: TypedDocumentNode<Data, { input: never }>;
  readonly input: Record<string, unknown>;
  /** Text of the toast, such as `Liked`. */
  readonly done: string;
  /** Text of the toast if the mutation fails, such as `Not liked`. Absent: no toast, because the caller shows the reason. */
  readonly refused?: string;
  readonly retry?: (key: string) => void;
  /** Takes the change back. The toast offers it for some seconds. */
  readonly undo?: () => void;
  /** Whether it is sent even if the page is being closed. */
  readonly keepalive?: boolean;
  /** Idempotency key of an earlier attempt that is repeated, so that it takes effect once however often it is sent. */
  readonly key?: string | undefined;
  /** Explanations of expected errors, by error code, such as `This handle is taken.` for `CONFLICT`. Null: the messages of the node say more. */
  readonly mistakes?: Mistakes | null | undefined;
}

export type Mistakes = Readonly<Record<string, string>>;

/** The usual explanations of refused changes, by error code. */
const MISTAKES: Mistakes = {
  NOT_FOUND: 'This was deleted or hidden in the meantime.',
  CONFLICT: 'This was changed in the meantime. Check it and try again.',
  TOO_LARGE: 'This is too long.',
};

/** After this time without an answer, a toast says that the change is still being tried. */
const SLOW_MS = 400;
/** How long a change is tried while no node answers. */
const UNANSWERED_MS = 120_000;

/**
 * Sends a mutation until a node has answered, and shows the result in a toast: the commit that contains it, or why it was refused. It takes
 * effect once, because all attempts have the same key.
 */
export async function perform<Data extends Committed>(act: Act<Data>): Promise<Outcome<Data>> {
  const { document, key = newKey(), refused, retry } = act;
  const startMs = performance.now();
  const me = actingPerson.get();
  let waiting = 0;
  const slow = setTimeout(() => {
    waiting = showToast({ tone: 'wait', text: 'Not saved yet, still trying.', note: '', retry: null });
  }, SLOW_MS);
  const variables = { input: { ...act.input, idempotencyKey: key } as never };
  const sending: SendingOptions = { unansweredMs: UNANSWERED_MS, keepalive: act.keepalive };
  const { data, error } = await urqlClient.mutation(document, variables, { sending });
  clearTimeout(slow);
  dismissToast(waiting);
  // If the reader acts as another person by now, the toast names the person who made the change.
  const now = actingPerson.get();
  const by = me === null || now === null || me.id === now.id ? '' : ` as ${cachedNameOf(me.id)}`;
  const commit = Object.values(data ?? {}).find((payload) => payload !== null)?.commit;
  if (data !== undefined && commit !== undefined) {
    const ms = formatMs(performance.now() - startMs);
    const note = `committed #${formatCount(commit.index)} · ${commit.leader} · ${ms} ms`;
    showToast({ tone: 'ok', text: `${act.done}${by}`, note, retry: null, undo: act.undo });
    return { data };
  }
  const failure = explained(failureOf(error ?? new CombinedError({})), act.mistakes);
  const isUsual = failure.code in MISTAKES;
  if (refused !== undefined) {
    showToast({
      tone: 'bad',
      text: `${refused}${by}. ${failure.text}`,
      note: isUsual ? '' : failure.code,
      // A change that was refused for a usual reason would be refused again.
      retry: isUsual || retry === undefined ? null : () => retry(key),
    });
  }
  return { failure };
}

function cachedNameOf(id: string): string {
  return urqlClient.readQuery(PersonByIdDocument, { id })?.data?.user?.name ?? 'somebody else';
}

function explained(failure: Failure, mistakes: Mistakes | null = {}): Failure {
  const text = mistakes?.[failure.code] ?? MISTAKES[failure.code];
  return text === undefined || mistakes === null ? failure : { ...failure, text };
}
