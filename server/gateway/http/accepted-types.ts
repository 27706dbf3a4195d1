/** The type of a streamed answer, such as that of a subscription. */
export const eventStream = 'text/event-stream';
/** The content types in which operations are answered over HTTP. */
export const answerTypes = [
  'application/graphql-response+json',
  'application/json',
  'multipart/mixed',
  eventStream,
] as const;

/**
 * Whether the header `accept` allows one of these types. It is interpreted as yoga does: without the header everything is allowed, and
 * answers are always UTF-8.
 *
 * Yoga itself checks the header only when it writes a result. That is too late: a mutation has then taken effect, and a stream would stay
 * open.
 */
export function takesOneOf(types: readonly string[], accept: string | null | undefined): boolean {
  return rangesOf(accept).some((range) => types.some((type) => isWithin(type, range)));
}

/**
 * The content type of an answer in one piece, for this header `accept`. Like yoga, it takes the first type that the client names and
 * ignores the weights. Null: the client accepts only answers in parts.
 */
export const wholeAnswerType = memoized((accept) => {
  for (const range of rangesOf(accept)) {
    // `*/*` gets `application/json`, because older clients do not know the other type.
    if (isWithin('application/json', range)) return 'application/json; charset=utf-8';
    if (isWithin('application/graphql-response+json', range)) return 'application/graphql-response+json; charset=utf-8';
  }
  return null;
});

/** Whether the client names one of these types. One that accepts any type does not ask for an answer in parts or for events. */
export function namesOneOf(types: readonly string[], accept: string | null | undefined): boolean {
  return rangesOf(accept).some((range) => types.includes(range));
}

/**
 * The types and wildcards that the header allows in UTF-8. A type with parameters that ask for another format than ours is left out: for
 * `@defer` that is the draft of 2022, not the later one that Apollo Client calls `incrementalSpec=v0.2`.
 */
function rangesOf(accept: string | null | undefined): readonly string[] {
  const ranges = (accept || '*/*').replaceAll(/\s/g, '').toLowerCase().split(',');
  return ranges.flatMap((range) => {
    const [type = '', ...parameters] = range.split(';');
    const isOurs = parameters.every((parameter) => {
      const [name = '', value = ''] = parameter.split('=');
      return name !== 'incrementalspec' && (formats.get(name) ?? value) === value;
    });
    return isOurs ? [type] : [];
  });
}

/** The values of these parameters in our answers. */
const formats: ReadonlyMap<string, string> = new Map([
  ['charset', 'utf-8'],
  ['deferspec', '20220824'],
]);

function isWithin(type: string, range: string): boolean {
  return range === '*/*' || range === type || range === `${type.split('/')[0]}/*`;
}

const valuesMax = 100;
const valueLengthMax = 256;

/** Caches the results for the latest header values. Clients repeat them, and parsing one can cost as much as a small query. */
export function memoized<Result>(read: (value: string | undefined) => Result): (value: string | undefined) => Result {
  const results = new Map<string | undefined, Result>();
  return (value) => {
    const known = results.get(value);
    if (known !== undefined) return known;
    const result = read(value);
    if ((value?.length ?? 0) > valueLengthMax) return result;
    if (results.size >= valuesMax) results.clear();
    results.set(value, result);
    return result;
  };
}
