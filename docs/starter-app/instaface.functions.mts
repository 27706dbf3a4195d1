// `npm start` writes these types from the schema.
import type { Functions } from './instaface.types.ts';

/** A mutation that the schema declares. It has the rights of its caller. */
export const addNote: Functions['addNote'] = ({ text }, graph) => {
  if (graph.me === null) throw new Error('this needs a person: view as one');
  return graph.createNote({ text: text.trim(), author: graph.me });
};

/** A trigger, which runs at every change of a note. */
export const Note: Functions['Note'] = (note) => {
  if (note?.text.trim() === '') throw new Error('a note needs a text');
};
