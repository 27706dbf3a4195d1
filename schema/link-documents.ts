/** The documents for mailed links. Nodes trust them like those of `client-documents.ts`, so their texts must stay. */
import { sessionFields } from './client-documents.ts';

/** A function, so that bundlers leave the texts out of pages that do not need them. `inputType`: that of a new person. */
export function linkDocuments(inputType = '') {
  return {
    request: 'mutation ($email: String!, $returnTo: String) { requestSignInLink(email: $email, returnTo: $returnTo) }',
    ownEmail: '{ myEmail }',
    describe: 'mutation ($code: String!) { describeAccountLink(code: $code) }',
    handOver: 'mutation ($renewal: String!) { renewSession(renewal: $renewal) { shortRenewal } }',
    'confirm-email': confirmEmailMutation,
    'reset-password': `mutation ($code: String!, $password: String!) { resetPassword(code: $code, password: $password) { ${sessionFields} } }`,
    'sign-in': `mutation ($code: String!) { signInWithLink(code: $code) { ${sessionFields} } }`,
    'sign-up': `mutation ($input: ${inputType}!, $code: String!) { signUpWithLink(input: $input, code: $code) { ${sessionFields} } }`,
  };
}

export const confirmEmailMutation =
  'mutation ($code: String!, $password: String) { confirmEmail(code: $code, password: $password) }';

export function isLinkDocument(text: string): boolean {
  return Object.values(linkDocuments(/^mutation \(\$input: (\w+)!/.exec(text)?.[1])).includes(text);
}
