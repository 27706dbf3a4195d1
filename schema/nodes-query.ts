/** The query of `server/client` for the nodes of the cluster. Nodes answer it although they may accept only trusted documents. */
export const nodesQuery = '{ cluster { id nodes { id publicUrl version } } }';
