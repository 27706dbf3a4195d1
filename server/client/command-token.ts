/** The token with which commands reach a cluster. */
import { connect, type Client, type ClientOptions } from './client.ts';

/** The client of a command. It reads the variable for each request, since a command that runs for long renews it. */
export function connectCommand(urls: readonly string[], options: ClientOptions = {}): Client {
  return connect(urls, { token: () => process.env['INSTAFACE_TOKEN'], ...options });
}

export function hasToken(): boolean {
  return (process.env['INSTAFACE_TOKEN'] ?? '') !== '';
}

/** What to do if a command lacks rights. */
export const rightsAdvice =
  'commands take the token from the variable INSTAFACE_TOKEN; on the machine of an `up` where people sign in, they need only its folder, in --data';
