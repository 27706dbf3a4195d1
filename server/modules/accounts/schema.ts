/** The queries and mutations of accounts, for clusters that sign people in themselves. */
import { Kind, parse, type DocumentNode } from 'graphql';
import { freeName } from '#server/declarations/later-files.ts';
import { personOperations } from '#server/declarations/typed/entity-operations.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';

type PersonOperations = NonNullable<ReturnType<typeof personOperations>>;

/** Adds them to a schema in its expanded form. An app that has declared the same names keeps its own. */
export function withAccounts(schema: DocumentNode): DocumentNode {
  const known = new KnownDefinitions(schema.definitions);
  const person = personOperations(known);
  if (person === undefined) return schema;
  const session = freeName('AccountSession', known);
  const texts = [
    operationsText(person, session),
    sessionText(person.type, session),
    stateText(person.type, freeName('AccountState', known)),
    linksText(person, session),
    openIdText(person, session),
    leavingText,
  ];
  for (const definition of parse(texts.join(''), { noLocation: true }).definitions) {
    if (definition.kind !== Kind.OBJECT_TYPE_DEFINITION) continue;
    const { fields = [], name: type } = definition;
    known.extend({ ...definition, fields: fields.filter(({ name }) => !known.field(type.value, name.value)) });
  }
  return { ...schema, definitions: known.all };
}

const leavingText = `
  type Mutation {
    "Ends the session of one device: its token and its renewal."
    signOut("The renewal of that session." renewal: String!): Boolean
    "Deletes one's own person and account, if the rules allow that. It needs one proof: the password, a passkey, or an answer of the provider. People without a password need none for 5 minutes after \`signInWithLink\`."
    deleteAccount(
      "The own password."
      password: String
      "As the answer of \`signInWithPasskey\`."
      passkey: JSON
      "As for \`signInWithOpenId\`."
      attempt: String
      "As for \`signInWithOpenId\`."
      answer: String
      "Association types. The entities in these lists of the person are deleted first."
      along: [String!]
    ): Boolean
  }`;

function stateText(person: string, state: string): string {
  const people = `"The ids of at most 1,000 people." people: [ID!]!`;
  return `
    type Query {
      "For operators: the role of each person's account, \`write\` or \`operate\`. Null for a person without one."
      rolesOfAccounts(${people}): [String]
      "For operators: the account of each person. Null for a person without one."
      accountsOfPeople(${people}): [${state}]
      "For operators: the account that has confirmed an email address."
      accountWithEmail("The email address, in any case." email: String!): ${state}
      "For operators: the account with a name."
      accountWithName("The name, in any case." name: String!): ${state}
    }
    "An account, as operators see it."
    type ${state} {
      "Whose it is."
      person: ${person}
      "The name of the account."
      name: String
      "\`write\` or \`operate\`."
      role: String!
      "The confirmed email address."
      email: String
      "The email address that waits for its confirmation."
      pendingEmail: String
      "The providers of OpenID Connect that are connected."
      providers: [String!]!
      "How many passkeys it has."
      passkeys: Int!
    }`;
}

/** The arguments with which a person shows again that the account is theirs. */
const proofText = `
  "The own password. People without one give an answer of their provider."
  password: String
  "As for \`signInWithOpenId\`."
  attempt: String
  "As for \`signInWithOpenId\`."
  answer: String`;

function linksText(person: PersonOperations, session: string): string {
  return `
    type Query {
      "The confirmed email address of one's own account."
      myEmail: String
      "Whether one's own account has a password."
      myAccountHasPassword: Boolean
    }
    type Mutation {
      "Sends a link with a code for \`confirmEmail\`. Until then the account keeps its present email address. People without a password need no proof for 5 minutes after \`signInWithLink\`."
      requestEmailConfirmation(
        "The new email address."
        email: String!
        ${proofText}
      ): Boolean
      "Gives one's own account the email address to which the code was sent. CONFLICT: another account has confirmed it."
      confirmEmail("The code of the link." code: String! "The own password, in place of a session." password: String): Boolean
      "Sends a link with a code for \`resetPassword\` to the confirmed email address. The answer is the same if there is no such account or address."
      requestPasswordReset("The email address or the name of the account." name: String!): Boolean
      "Sets a new password, and signs in. All other sessions and ways to sign in end."
      resetPassword("The code of the link." code: String! "The new password." password: String!): ${session}
      "Sends a link that signs in or up, if the app has turned that on. The answer is the same for every email address."
      requestSignInLink("The email address." email: String! "The page to return to. Default: the origin of the request." returnTo: String): Boolean
      "Signs in. If the email address was not confirmed, all other sessions and ways to sign in end."
      signInWithLink("The code of the link." code: String!): ${session}
      "Creates a ${person.type} with an account that has the email address of the link and no password, and signs in."
      signUpWithLink("The new ${person.type}." input: ${person.createInput}! "The code of the link." code: String!): ${session}
      "Returns the \`purpose\`, \`email\` and \`returnTo\` of a mailed link, and does not use it up."
      describeAccountLink("The code of the link." code: String!): JSON
    }`;
}

function openIdText(person: PersonOperations, session: string): string {
  const answer = `"That of the request." attempt: String! "The query with which the browser has returned." answer: String!`;
  return `
    type Query {
      "The names of the providers of OpenID Connect."
      openIdProviders: [String!]
      "Those that are connected to one's own account."
      myOpenIdProviders: [String!]
    }
    type Mutation {
      "Returns the \`url\` at a provider, and an \`attempt\`, which the page keeps until the browser returns. For \`addOpenId\` it needs a proof."
      openIdRequest(
        "The page to return to."
        returnTo: String!
        "One of \`openIdProviders\`. Default: the first."
        provider: String
        ${proofText}
      ): JSON
      "Signs in. NOT_FOUND: the identity has no account, and the error has a \`ticket\` to create one. CONFLICT: its email address has one."
      signInWithOpenId(${answer}): ${session}
      "Creates a ${person.type} with an account for an identity, and signs in."
      signUpWithOpenId("The new ${person.type}." input: ${person.createInput}! "That of the error." ticket: String!): ${session}
      "Lets the identity sign in to one's own account, in place of another one of the same provider."
      addOpenId(${answer}): Boolean
      "Disconnects a provider from one's own account. The proof must be the password, or an answer of a provider that stays."
      removeOpenId("One of \`myOpenIdProviders\`. Default: all." provider: String ${proofText}): Boolean
    }`;
}

function operationsText(person: PersonOperations, session: string): string {
  return `
    type Query {
      "The ${person.type} as whom the client acts. Null if it has not signed in."
      me: ${person.type}
    }
    type Mutation {
      "Creates a ${person.type} with an account, and signs in. CONFLICT: the name is taken, in whichever case."
      signUp(
        "The new ${person.type}."
        input: ${person.createInput}!
        "8 to 256 characters, and not a common password."
        password: String!
        "An email address, which gets a link with a code for \`confirmEmail\`. Leave it out if the name of the account is the address."
        email: String
      ): ${session}
      "Signs in. After too many attempts it fails with RATE_LIMITED for a while."
      signIn(
        "The confirmed email address or the name of the account."
        name: String!
        "Its password."
        password: String!
      ): ${session}
      "Goes on with new tokens. People who do not open the page for 30 days have to sign in again."
      renewSession(
        "The renewal of the last session."
        renewal: String!
      ): ${session}
      "Changes one's own password. All sessions end, and the answer has a new one."
      changePassword(
        "The present password."
        password: String!
        "The new one, with 8 to 256 characters."
        next: String!
      ): ${session}
      "Ends all of one's own sessions, also this one, on all nodes."
      signOutEverywhere: Boolean
      "What \`navigator.credentials\` needs: to sign in with a passkey, or, with the own password, to create one."
      passkeyOptions(
        "The host name of the page, or a domain above it. The passkey works on the allowed origins there, by HTTPS."
        site: String!
        "The own password."
        password: String
      ): JSON
      "Signs in with what \`navigator.credentials.get\` has returned."
      signInWithPasskey(
        "The credential as JSON."
        answer: JSON!
      ): ${session}
      "Lets one's own account be used with the passkey that \`navigator.credentials.create\` has returned."
      addPasskey(
        "The credential as JSON."
        answer: JSON!
      ): Boolean
      "Ends the use of all of one's own passkeys."
      removePasskeys: Boolean
      "For operators: changes an account, or creates one for a ${person.type} without. All sessions of the person end."
      setAccount(
        "The name of the account."
        name: String!
        "The new password, with 8 to 256 characters. It removes the passkeys, the providers and the former email address."
        password: String
        "Whether the person is an operator, to whom no rules apply."
        operates: Boolean
        "The email address, which counts as confirmed. An empty one removes it. A new account needs this or a password."
        email: String
      ): Boolean
    }`;
}

function sessionText(person: string, session: string): string {
  return `
    "What a client needs to act as a person."
    type ${session} {
      "Sent with each request, as \`Authorization: Bearer …\`."
      token: String!
      "When the token ends."
      expiresAt: DateTime!
      "The argument of \`renewSession\`, for the next token."
      renewal: String!
      "A renewal that ends after two minutes, to pass the session to another page."
      shortRenewal: String!
      "The name of the account."
      name: String!
      "Who has signed in, as they see themselves."
      person: ${person}
    }`;
}
