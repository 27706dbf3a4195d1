import { askForData } from '#tests/support/cluster/cluster-process.ts';

/** Creates people, and later finds out whether an acknowledged one is missing. */
export class Acknowledged {
  readonly #handles: string[] = [];
  #lastId = '';

  async add(url: string): Promise<void> {
    const handle = `person-${this.#handles.length + 1}`;
    const create = 'mutation ($handle: String!) { createUser(input: { handle: $handle, name: "x" }) { user { id } } }';
    const { createUser } = await askForData<{ createUser: { user: { id: string } } }>(url, create, { handle });
    this.#lastId = createUser.user.id;
    this.#handles.push(handle);
  }

  /** A write that only needs the log, not the database. */
  async renameLast(url: string): Promise<void> {
    const name = `Name ${performance.now()}`;
    const rename =
      'mutation ($id: ID!, $name: String!) { updateUser(input: { id: $id, name: $name }) { user { id } } }';
    await askForData(url, rename, { id: this.#lastId, name });
  }

  async missingAt(url: string): Promise<readonly string[]> {
    const query = '{ users(first: 1000) { nodes { handle } } }';
    const { users } = await askForData<{ users: { nodes: readonly { readonly handle: string }[] } }>(url, query);
    const found = new Set(users.nodes.map(({ handle }) => handle));
    return this.#handles.filter((handle) => !found.has(handle));
  }
}
