import { graph } from '../../connection/page-client.ts';
import { UpdatePersonDocument, UpdateStatusDocument } from '../../generated/later/graphql.ts';
import { STATUS_MISTAKES } from './own-posts.ts';
import { perform, type Mistakes, type Outcome } from './perform.ts';

export interface EntityChange {
  readonly key: string;
  /** Properties and their new values; null removes one. */
  readonly change: Readonly<Record<string, unknown>>;
  /** The version that the reader saw. If the entity has changed since, the update is refused, so that nothing is overwritten. */
  readonly ifVersion?: string;
  readonly mistakes?: Mistakes;
}

/** `done`: the text of the toast. */
export async function updatePerson(id: string, done: string, edited: EntityChange): Promise<Outcome<unknown>> {
  const outcome = await perform({ ...actOf(id, edited), document: UpdatePersonDocument, done });
  // The form begins again, and must find the new values.
  if ('data' in outcome) await graph.untilShown();
  return outcome;
}

export function updateStatus(id: string, done: string, edited: EntityChange): Promise<Outcome<unknown>> {
  const mistakes = 'text' in edited.change ? STATUS_MISTAKES : {};
  return perform({ ...actOf(id, edited), mistakes, document: UpdateStatusDocument, done });
}

function actOf(id: string, { change, ifVersion, key, mistakes }: EntityChange) {
  return { input: { id, properties: change, ifVersion }, key, mistakes };
}
