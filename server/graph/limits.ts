/** The limits of the graph. A character is a Unicode code point; bytes are those of compact JSON in UTF-8. */
import { bound } from './bound.ts';

/** The longest value of any string, at any depth, unless its property is declared longer. */
export const stringCharactersMax = 8_192;
/** The longest text of such a property, in bytes of plain UTF-8. */
export const longTextBytesMax = 262_144;
/** For all long texts of one entity together. An import must be able to send the entity in one request. */
export const longTextsBytesMax = 1_048_576;
/** The longest unique key. With its type it must fit an index of MySQL (3,072 bytes). */
export const keyCharactersMax = 512;
/** The longest such key in bytes of UTF-8. */
export const keyBytesMax = 4 * keyCharactersMax;

/** The longest name of a type or an indexed property in MySQL. An index must hold it together with a unique key. SQLite has no limit. */
export const mysqlNameCharactersMax = 191;

/** For all properties of one entity or edge together, after merging. */
export const propertiesBytesMax = 16_384;
export const propertyNamesMax = 100;
export const propertyNameCharactersMax = 128;
/** Nesting of objects and lists. The value of a property is at depth 1. MySQL allows 100. */
export const jsonDepthMax = 32;

export const operationsMax = 1_000;
/** Effects of one command. A larger entry would keep every node busy for too long. */
export const effectsPerCommandMax = 10_000;
/** How many runs of triggers may cause each other, one after the other. */
export const triggerDepthMax = 32;
/** An entity with more edges than this is deleted in several commits. */
export const smallDeletionEdgesMax = bound(200, { small: 3 });
/** Effects of one commit of such a deletion. */
export const deletionStepEffectsMax = bound(1_000, { small: 64 });
/** The edges that one check of such a deletion follows, in search of triggers or `RESTRICT`. Each takes memory. */
export const checkedDeletionEdgesMax = 1_000_000;
/** If more triggers of such a deletion change something, they do so in later commits, and not in its first one. */
export const deletionWritersMax = bound(250, { small: 1 });
/** The effects of one such deferred trigger, as JSON. */
export const deferredTriggerBytesMax = 3 * 1024 * 1024;
/** The compressed jobs or triggers that the first commit of such a deletion keeps for the later ones. */
export const keptItemsBytesMax = 2 * 1024 * 1024;

/** The years 1 to 9999, which every DateTime scalar and every database can write. */
export const timeMsMin = -62_135_596_800_000;
export const timeMsMax = 253_402_300_799_999;

/** Characters; longer idempotency keys are BAD_INPUT. */
export const idempotencyKeyCharactersMax = 200;

/** The longest key of a job, in UTF-16 code units. With the name of its function, it must fit a unique key. */
export const jobKeyCharactersMax = 200;

/** How many edges a connection returns without `first`, and at most. */
export const listLengthDefault = 20;
export const listLengthMax = 1_000;

/** The memory for the indexes of a cache, as a share of that for its values. */
export const indexShare = 1 / 5;
/**
 * When the graph takes this share of its space in a cache, the node gives up a gateway thread, or else warns. A start preloads at most nine
 * tenths, so this leaves the graph a fifth to grow. `alerts.yml` has the same threshold.
 */
export const nearlyFullShare = 0.75;

/** The largest `maxBytes` of a property with files. */
export const fileBytesMax = 2 ** 30;
/** The same for pictures, and their default. */
export const largePictureBytesMax = 25 * 2 ** 20;
