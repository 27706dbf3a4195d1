import { writeAddress } from '#server/config/address.ts';
import type { Config } from '#server/config/config.ts';

/** A node, and the addresses at which other nodes and clients reach it. */
export interface NodeAddress {
  readonly id: string;
  readonly peerUrl: string;
  readonly publicUrl: string;
}

/** The command with which an operator adds the node to its cluster, for messages. */
export function addCommand({ id, peerUrl, publicUrl }: NodeAddress): string {
  return `"instaface add ${id} --peer-url ${peerUrl} --public-url ${publicUrl}"`;
}

export function addressOf({ nodeId, peerAddress, publicUrl }: Config): NodeAddress {
  return { id: nodeId, peerUrl: writeAddress(peerAddress), publicUrl };
}
