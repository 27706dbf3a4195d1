import { createConnection, type Connection, type ConnectionOptions } from 'mysql2/promise';

/** A test's own connection. Test servers have no TLS, so MySQL must send the key that encrypts the password. */
export function connectToMysql(to: string | ConnectionOptions): Promise<Connection> {
  return createConnection({ ...(typeof to === 'string' ? { uri: to } : to), allowPublicKeyRetrieval: true });
}
