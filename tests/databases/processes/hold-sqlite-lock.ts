// Opens the file as a store does, which also writes the note next to it, and stays in a transaction that holds the write lock.
import { DatabaseSync } from 'node:sqlite';
import { openStore } from '#server/store/open-store.ts';

const [file = ''] = process.argv.slice(2);
const log = { info: () => {}, warn: () => {} };
await openStore(`sqlite:${file}`, { timeoutMs: 5_000, log }).open();
const database = new DatabaseSync(file);
database.exec('begin immediate');
database.exec('update materialized set log_term = log_term');
process.stdout.write('locked\n');
// The timer refers to the connection. Otherwise the garbage collector would close it, and free the lock.
setInterval(() => database.isOpen, 1_000);
