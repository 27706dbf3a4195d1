import { DatabaseSync } from 'node:sqlite';

/** Finds repeated texts among any number of them. They are in a temporary file, which the system removes, however the process ends. */
export class RepeatedItems {
  readonly #database = newDatabase();
  readonly #add = this.#database.prepare('insert into item values (?, ?)');
  readonly #find = this.#database.prepare('select 1 from repeated where number = ?');
  #size = 0;

  /** `number`: each item has another one. They may come in any order. */
  add(text: string, number: number): void {
    this.#add.run(text, number);
    this.#size += 1;
  }

  /** Compares all items, and returns how many different ones there are. */
  count(): number {
    this.#database.exec('delete from repeated');
    const { changes } = this.#database
      .prepare(
        `insert into repeated select number from (select number, row_number() over (partition by text order by number) as nth
          from item) where nth > 1 order by number`,
      )
      .run();
    return this.#size - Number(changes);
  }

  /** After `count`: whether an equal item has a lower number. */
  isRepeated(number: number): boolean {
    return this.#find.get(number) !== undefined;
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}

function newDatabase(): DatabaseSync {
  const database = new DatabaseSync('');
  database.exec(`begin; create table item (text text, number integer);
    create table repeated (number integer primary key)`);
  return database;
}
