/**
 * Counts the bytes that each client has sent and not used. The count is in the graph, so it holds at all nodes and
 * after a restart.
 *
 * An upload leaves a charge, which names its payer and lasts as long as the file's lease. A charge counts while the
 * file has bytes and no entity refers to it. Say Ada sends 5 MB: her total is 5 MB. She attaches the file, and it is 0.
 * She removes it from the post an hour later, and it is 5 MB again, until the file expires or is discarded.
 */
import { hash } from 'node:crypto';
import { andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import type { Reader } from '#server/gateway/context/reader.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { GraphDraft } from '#server/graph/evaluation/graph-draft.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { leaseOf, usesOf } from './evaluate-files.ts';
import { contentOf, leasesId, payerType, fileCharge, fileLease, fileEntityType, fileUse } from './stored-files.ts';

/** `payer`: the key of the payer's entity. `counted`: how many of the bytes are in the payer's total, all or none. */
type Charge = { readonly payer: string; readonly bytes: number; readonly counted: number };

/** The key of a client's entity. It is a hash, since the client may be known by an email address. */
export function payerKey(client: string): string {
  return hash('sha256', client, 'base64url').slice(0, 22);
}

export function readUnusedBytes(reader: Reader, payer: string): MaybePromise<number> {
  return andThen(reader.unique(payerType, payer), (id) =>
    id === null ? 0 : andThen(reader.entity(id), (entity) => totalsOf(entity).bytes),
  );
}

/** Charges a file to its latest sender, whose entity must be there. `followCharges` then counts it. */
export function putCharge(draft: GraphDraft, id: EntityId, { payer, bytes }: Omit<Charge, 'counted'>): void {
  draft.need([charges, chargeKey(id)]);
  replaceCharge(draft, id, { payer, bytes, counted: 0 });
}

/** Brings the totals up to date with the files whose uses, leases or content a command has changed. */
export function followCharges(draft: GraphDraft): void {
  const changed = draft.effects.map(changedFile).filter((id) => id !== null);
  if (changed.length === 0 || draft.count(leasesId, fileCharge.type) === 0) return;
  const ids = [...new Set(changed)];
  draft.need(ids.map(chargeKey));
  const charged = ids.flatMap((id) => {
    const charge = chargeOf(draft, id);
    return charge === null ? [] : [{ id, charge }];
  });
  draft.need(charged.flatMap(({ id }) => [leaseOf(id), usesOf(id), { kind: 'entity', id }]));
  draft.need(charged.map(({ charge }) => ({ kind: 'unique', type: payerType, key: charge.payer })));
  const payers = charged.flatMap(({ charge }) => draft.unique(payerType, charge.payer) ?? []);
  draft.need(payers.map((id) => ({ kind: 'entity', id })));
  for (const { id, charge } of charged) {
    const file = draft.entity(id);
    const isUnused = file !== null && contentOf('', file) !== null && draft.count(id, fileUse.type) === 0;
    const counted = isUnused ? charge.bytes : 0;
    if (draft.association(leasesId, fileLease.type, id) === null) replaceCharge(draft, id, null);
    else if (counted !== charge.counted) replaceCharge(draft, id, { ...charge, counted });
  }
}

function changedFile(effect: Effect): EntityId | null {
  if (effect.kind === 'entity-put') return effect.entity.type === fileEntityType ? effect.entity.id : null;
  if (effect.kind !== 'association-put' && effect.kind !== 'association-removed') return null;
  const { from, type, to } = effect.kind === 'association-put' ? effect.association : effect;
  if (type === fileUse.type) return from;
  return type === fileLease.type ? to : null;
}

function replaceCharge(draft: GraphDraft, id: EntityId, next: Charge | null): void {
  const former = chargeOf(draft, id);
  // In this order, since a payer's entity goes with its last charge.
  if (next !== null) addToTotals(draft, next, 1);
  if (former !== null) addToTotals(draft, former, -1);
  const edge = { from: leasesId, declaration: fileCharge, to: id };
  if (next === null) draft.removeEdge(edge);
  else draft.putEdge(edge, { time: draft.now, properties: next, isNew: former === null });
}

function addToTotals(draft: GraphDraft, { payer, counted }: Charge, sign: 1 | -1): void {
  const id = draft.unique(payerType, payer);
  const entity = id === null ? null : draft.entity(id);
  if (entity === null) return;
  const { bytes, files } = totalsOf(entity);
  const properties = { bytes: bytes + sign * counted, files: files + sign };
  if (properties.files > 0)
    return draft.putEntity({ ...entity, properties, updatedAt: draft.now, version: draft.index }, { created: false });
  draft.removeKey(payerType, payer);
  draft.removeEntity(entity);
}

function totalsOf(payer: Entity | null): Record<'bytes' | 'files', number> {
  const { bytes = 0, files = 0 } = payer?.properties ?? {};
  return { bytes: Number(bytes), files: Number(files) };
}

function chargeOf(draft: GraphDraft, id: EntityId): Charge | null {
  const { payer, bytes, counted } = draft.association(leasesId, fileCharge.type, id)?.properties ?? {};
  return typeof payer === 'string' ? { payer, bytes: Number(bytes), counted: Number(counted) } : null;
}

const charges = { kind: 'count', from: leasesId, type: fileCharge.type } as const;

function chargeKey(to: EntityId) {
  return { ...charges, kind: 'association', to } as const;
}
