/**
 * The documents that `server/client` sends by itself. Nodes answer them although they may accept only trusted documents. They compare the texts, so
 * a changed text locks out the clients of earlier releases.
 */
export const nodesQuery = '{ cluster { id nodes { id publicUrl version } } }';

/**
 * What a mutation that signs in must select.
 *
 * @example
 * const signUp = `mutation ($input: CreateUserInput!, $password: String!) {
 *   signUp(input: $input, password: $password) { ${sessionFields} }
 * }`;
 */
export const sessionFields = 'token expiresAt renewal name person { id }';

export const renewSessionMutation = `mutation ($renewal: String!) { renewSession(renewal: $renewal) { ${sessionFields} } }`;
export const signInMutation = `mutation ($name: String!, $password: String!) { signIn(name: $name, password: $password) { ${sessionFields} } }`;
export const changePasswordMutation = `mutation ($password: String!, $next: String!) { changePassword(password: $password, next: $next) { ${sessionFields} } }`;
export const signOutMutation = 'mutation ($renewal: String!) { signOut(renewal: $renewal) }';

export const clientDocuments = [
  nodesQuery,
  renewSessionMutation,
  signInMutation,
  signOutMutation,
  changePasswordMutation,
];
