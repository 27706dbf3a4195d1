import type { AnyVariables } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import type { GraphMark } from '#server/graph/store-port.ts';
import { backupStateAt } from './backup-state.ts';
import { statusQuery, type ClusterStatus, statusTable } from './status-table.ts';

/** Operator commands are not retried: the operator sees the answer and decides. */
const usualTimeoutMs = 10_000;

export interface ClusterTarget {
  readonly urls: readonly string[];
  readonly json: boolean;
}

/** Adding waits until the new node has caught up, and removing a leader until another one leads. */
const membersTimeoutMs = 45_000;

export async function status({ urls, json }: ClusterTarget): Promise<string> {
  const [data, backup] = await Promise.all([ask(urls, statusQuery, {}), backupStateAt(urls)]);
  const cluster = { ...(data['cluster'] as ClusterStatus), backup };
  // Only the table needs the links. They may still name a node that was removed.
  return json ? JSON.stringify({ ...cluster, links: undefined }) : statusTable(cluster, new Date());
}

export function setPlugged(target: ClusterTarget, node: string, plugged: boolean): Promise<string> {
  const document =
    'mutation Plug($node: ID!, $plugged: Boolean!) { setPlugged(node: $node, plugged: $plugged) { id plugged } }';
  return operate(target, document, { node, plugged }, `${node} is ${plugged ? 'plugged in' : 'unplugged'}`);
}

export function setLink(
  target: ClusterTarget,
  link: { readonly from: string; readonly to: string; readonly connected: boolean },
): Promise<string> {
  const document =
    'mutation Link($from: ID!, $to: ID!, $connected: Boolean!) { setLink(from: $from, to: $to, connected: $connected) { links { from to connected } } }';
  return operate(target, document, link, `${link.from} → ${link.to} is ${link.connected ? 'joined' : 'cut'}`);
}

export function transfer(target: ClusterTarget, to: string): Promise<string> {
  const document = 'mutation Transfer($to: ID!) { transferLeadership(to: $to) { term leader { id } } }';
  return operate(target, document, { to }, `${to} leads`);
}

export async function noteBackup(urls: readonly string[], { cluster, index }: GraphMark): Promise<void> {
  const document =
    'mutation Backup($cluster: ID!, $index: LogIndex!) { noteClusterBackup(cluster: $cluster, index: $index) }';
  await ask(urls, document, { cluster, index: String(index) });
}

export interface NewMember {
  readonly id: string;
  readonly peerUrl: string;
  readonly publicUrl: string;
  readonly voter: boolean;
}

export function addNode(target: ClusterTarget, member: NewMember): Promise<string> {
  const document = `mutation Add($id: ID!, $peerUrl: String!, $publicUrl: String!, $voter: Boolean!) {
    addNode(id: $id, peerUrl: $peerUrl, publicUrl: $publicUrl, voter: $voter) { nodes { id voter } } }`;
  const done = `${member.id} is a member${member.voter ? ' and votes' : ', as a learner'}`;
  return operate(target, document, { ...member }, done, membersTimeoutMs);
}

export function promoteNode(target: ClusterTarget, id: string): Promise<string> {
  const document = 'mutation Promote($id: ID!) { promoteNode(id: $id) { nodes { id voter } } }';
  return operate(target, document, { id }, `${id} votes`, membersTimeoutMs);
}

export function removeNode(target: ClusterTarget, id: string): Promise<string> {
  const document = 'mutation Remove($id: ID!) { removeNode(id: $id) { nodes { id voter } } }';
  return operate(target, document, { id }, `${id} is no longer a member; you can stop its process`, membersTimeoutMs);
}

/** `done`: what to print for people. */
export async function operate(
  { urls, json }: ClusterTarget,
  document: string,
  variables: AnyVariables,
  done: string,
  timeoutMs = usualTimeoutMs,
): Promise<string> {
  const data = await ask(urls, document, variables, timeoutMs);
  return json ? JSON.stringify(data) : done;
}

function ask(
  urls: readonly string[],
  document: string,
  variables: AnyVariables,
  timeoutMs = usualTimeoutMs,
): Promise<AnyVariables> {
  return connectCommand(urls, { timeoutMs, patienceMs: 2_000 }).query(document, variables);
}
