/**
 * What the fixtures with a folder `app` have: accounts, pictures, computed values and jobs. From 0.3.0 on, they also
 * have essays, with long texts and rules. From 0.5.0 on, the app is strict, and essays have remarks.
 */
import { connect } from '#server/client/client.ts';
import { askForData } from '../cluster/cluster-process.ts';
import { waitFor } from '../wait.ts';

/** `mira` is an operator. `Mira` is another person in the data of 0.2.1, which let handles differ only by case. */
const passwords = {
  mira: 'a fixture keeps this one',
  Mira: 'and this one, in capitals',
  noor: 'pässwörd ohne Ende 🌊',
} as const;

export const coverBytes = Buffer.from('GIF89a'.padEnd(2_000, 'cover'));

export const longText = 'Über das 海 🌊\n'.repeat(600);

export const albumQuery = `query @read(consistency: LINEARIZABLE) { album(title: "Coast") { id cover rating reviewCount } }`;

export interface AlbumAnswer {
  readonly album: {
    readonly id: string;
    readonly cover: string;
    readonly rating: number;
    readonly reviewCount: number;
  };
}

interface Session {
  readonly token: string;
  readonly renewal: string;
  readonly person: { readonly id: string; readonly handle: string };
}

/** The options of `ask` for a client with this token. */
export function bearing(token: string): { readonly headers: Readonly<Record<string, string>> } {
  return { headers: { authorization: `Bearer ${token}` } };
}

export async function signIn(url: string, name: keyof typeof passwords, typed: string = name): Promise<Session> {
  const document = `mutation ($name: String!, $password: String!) {
    signIn(name: $name, password: $password) { token renewal person { id handle } } }`;
  return (await askForData<{ signIn: Session }>(url, document, { name: typed, password: passwords[name] })).signIn;
}

const createEssay = 'mutation ($input: CreateEssayInput!) { createEssay(input: $input) { essay { id } } }';

/** In the order of their alphabet, which is not that of their code points. */
export const remarkWords = ['Андрій', 'Євген', 'Катерина'];

/** The remark also gets an undeclared property. */
export const createRemark = `mutation ($essay: ID!, $word: String!) { batch(input: { operations: [
  { createRemark: { essay: $essay, word: $word } }
  { updateEntity: { id: "#0", properties: { source: "import" } } }
] }) { ids } }`;

/** Writes into a cluster with accounts. `token`: that of an operator. */
export async function writeApp(url: string, token: string): Promise<void> {
  const send = <Data>(document: string, variables: Readonly<Record<string, unknown>> = {}): Promise<Data> =>
    askForData<Data>(url, document, variables, bearing(token));
  const signUp =
    'mutation ($input: CreateUserInput!, $password: String!) { signUp(input: $input, password: $password) { name } }';
  for (const handle of ['mira', 'noor'] as const)
    await askForData(url, signUp, { input: { handle, name: handle }, password: passwords[handle] });
  await send('mutation { setAccount(name: "mira", operates: true) }');
  const [mira, noor] = [await signIn(url, 'mira'), await signIn(url, 'noor')];
  const befriend =
    'mutation ($user: ID!, $friend: ID!) { befriend(input: { user: $user, friend: $friend }) { changed } }';
  await askForData(url, befriend, { user: noor.person.id, friend: mira.person.id }, bearing(noor.token));

  const cover = await connect([url], { token }).sendPicture(new Blob([coverBytes], { type: 'image/gif' }));
  await send('mutation ($cover: Picture) { createAlbum(input: { title: "Coast", cover: $cover }) { album { id } } }', {
    cover,
  });
  const album = (await send<AlbumAnswer>(albumQuery)).album.id;
  for (const stars of [5, 2])
    await send('mutation ($input: CreateReviewInput!) { createReview(input: $input) { review { id } } }', {
      input: { album, stars },
    });
  await send('mutation ($album: ID!) { reviewLater(album: $album, stars: 2) { id } }', { album });
  for (const input of [
    { title: 'Open', body: longText, notes: `Notes: ${longText}` },
    { title: 'Draft', isDraft: true },
    { title: 'Denied', album },
  ]) {
    const { essay } = (await send<{ createEssay: { essay: { id: string } } }>(createEssay, { input })).createEssay;
    for (const word of remarkWords) await send(createRemark, { essay: essay.id, word });
  }
  await waitFor(
    'the scheduled job',
    async () => (await send<{ jobs: { totalCount: number } }>('{ jobs { totalCount } }')).jobs.totalCount === 2,
  );
}

/** Creates an essay and deletes it. After the backup, this leaves it only in the archive. */
export async function writeLostEssay(url: string): Promise<void> {
  const input = { title: 'Lost', body: longText };
  const created = await askForData<{ createEssay: { essay: { id: string } } }>(url, createEssay, { input });
  await askForData(
    url,
    'mutation ($id: ID!) { deleteEssay(input: { id: $id }) { deletedId } }',
    created.createEssay.essay,
  );
}
