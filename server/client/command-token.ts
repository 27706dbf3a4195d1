/** The token with which commands reach a cluster. */

export function hasToken(): boolean {
  return (process.env['INSTAFACE_TOKEN'] ?? '') !== '';
}

/** What to do if a command lacks rights. */
export const rightsAdvice =
  'commands take the token from the variable INSTAFACE_TOKEN; on the machine of an `up` where people sign in, they need only its folder, in --data';
