// Goal: a property with @computed is read, found and sorted like any other, nobody can write it, and one that cannot be computed is refused with the reason.
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { at, schemaWith, TestGateway, textAt } from '#server/gateway/testing/test-gateway.ts';

const lists = `
  name: String!
  reviews: [Review!]! @association(type: "reviewedin", inverse: "about")
  users: [User!]! @association(type: "usedby", inverse: "uses", properties: "Usage")`;
const others = `
  type Review @entity {
    stars: Int @index
    text: String
    tool: Tool @association(type: "about", inverse: "reviewedin")
  }
  type Usage { hours: Float! }
  extend type User { age: Int }`;
const open = '@access(read: ["everybody"])';

const toolWith = (fields: string, more = ''): string =>
  `type Tool @entity(key: "name") { ${lists} ${fields} } ${others} ${more}`;

const served = schemaWith(
  toolWith(`
    rating: Float @computed(avg: "reviews.stars") @index
    reviewCount: Int! @computed(count: "reviews") @index
    points: Int! @computed(sum: "reviews.stars")
    hours: Float! @computed(sum: "users.hours")`),
);
let gateway: TestGateway;

async function tool(name: string, ...stars: readonly number[]): Promise<{ id: string; reviews: string[] }> {
  const made = await gateway.data(`mutation { createTool(input: { name: "${name}" }) { tool { id } } }`);
  const id = textAt(made, 'createTool', 'tool', 'id');
  const reviews: string[] = [];
  for (const each of stars) {
    const review = await gateway.data(
      `mutation { createReview(input: { tool: "${id}", stars: ${each} }) { review { id } } }`,
    );
    reviews.push(textAt(review, 'createReview', 'review', 'id'));
  }
  return { id, reviews };
}

async function read(name: string, fields: string): Promise<unknown> {
  return at(await gateway.data(`{ tool(name: "${name}") { ${fields} } }`), 'tool');
}

async function names(args: string): Promise<unknown> {
  return at(await gateway.data(`{ tools(${args}) { nodes { name } } }`), 'tools', 'nodes');
}

async function refusal(text: string): Promise<string | undefined> {
  const { errors: [error] = [] } = await gateway.execute(text);
  return error && `${String(error.extensions['code'])}: ${error.message}`;
}

describe('values', () => {
  beforeEach(() => {
    gateway = new TestGateway(served);
  });

  test('an empty list has no average, and its count and sums are 0', async () => {
    await tool('saw');
    expect(await read('saw', 'rating reviewCount points hours')).toEqual({
      rating: null,
      reviewCount: 0,
      points: 0,
      hours: 0,
    });
  });

  test('they follow a review that is changed, moved and deleted, also in answers that are kept', async () => {
    const [saw, axe] = [await tool('saw', 5, 4), await tool('axe')];
    const both = async () => [await read('saw', 'rating reviewCount'), await read('axe', 'rating reviewCount')];
    const change = (input: string) =>
      gateway.data(`mutation { updateReview(input: { id: "${saw.reviews[0]}", ${input} }) { review { id } } }`);
    const none = { rating: null, reviewCount: 0 };
    for (let round = 0; round < 3; round++) expect(await both()).toEqual([{ rating: 4.5, reviewCount: 2 }, none]);
    await change('stars: null');
    expect(await both()).toEqual([{ rating: 4, reviewCount: 2 }, none]);
    await change(`stars: 1, tool: "${axe.id}"`);
    expect(await both()).toEqual([
      { rating: 4, reviewCount: 1 },
      { rating: 1, reviewCount: 1 },
    ]);
    await gateway.data(`mutation { deleteReviews(input: { where: { stars: { lt: 3 } } }) { count } }`);
    expect(await both()).toEqual([{ rating: 4, reviewCount: 1 }, none]);
  });

  test('lists are sorted, filtered and summed up by them', async () => {
    await tool('saw', 5, 4);
    await tool('axe', 2, 2, 3);
    await tool('awl');
    expect(await names('orderBy: { rating: DESC }')).toEqual([{ name: 'saw' }, { name: 'axe' }, { name: 'awl' }]);
    expect(await names('where: { reviewCount: { eq: 0 } }')).toEqual([{ name: 'awl' }]);
    expect(
      await gateway.data(
        '{ toolsAggregate { max { rating } } reviews(where: { tool: { rating: { gt: 4 } } }) { totalCount } }',
      ),
    ).toEqual({
      toolsAggregate: { max: { rating: 4.5 } },
      reviews: { totalCount: 2 },
    });
  });

  test('a sum of the properties of associations has no rounding errors', async () => {
    const [{ id }, ada, bob] = [await tool('saw'), await gateway.user('ada'), await gateway.user('bob')];
    const change = (users: string) =>
      gateway.data(`mutation { updateTool(input: { id: "${id}", users: { ${users} } }) { tool { hours } } }`);
    expect(
      at(
        await change(`connect: [{ id: "${ada}", hours: 0.1 }, { id: "${bob}", hours: 0.2 }]`),
        'updateTool',
        'tool',
        'hours',
      ),
    ).toBe(0.3);
    await gateway.data(`mutation { deleteUser(input: { id: "${ada}" }) { deletedId } }`);
    expect(await read('saw', 'hours')).toEqual({ hours: 0.2 });
  });

  test('a review changes neither the version nor the stored properties of its tool', async () => {
    const { id } = await tool('saw');
    const before = await read('saw', 'version updatedAt properties');
    await gateway.data(`mutation { createReview(input: { tool: "${id}", stars: 3 }) { review { id } } }`);
    expect(await read('saw', 'version updatedAt properties')).toEqual(before);
    expect(
      at(
        await gateway.data('{ undeclared(all: true) { entities(type: "Tool") { nodes { properties } } } }'),
        'undeclared',
        'entities',
        'nodes',
      ),
    ).toEqual([{ properties: { name: 'saw' } }]);
  });

  test('no input can write them, or what they are computed from', async () => {
    const { id } = await tool('saw', 5);
    const update = (properties: object) =>
      gateway.execute('mutation ($input: UpdateEntityInput!) { updateEntity(input: $input) { entity { id } } }', {
        input: { id, properties },
      });
    const accumulator = served.declarations.entities.get('Tool')?.properties.get('rating')?.computed?.key ?? '';
    expect(await refusal(`mutation { updateTool(input: { id: "${id}", rating: 1 }) { tool { id } } }`)).toContain(
      '"rating" is not defined',
    );
    expect((await update({ rating: 1 })).errors?.[0]?.message).toBe('rating is computed and cannot be written');
    expect((await update({ [accumulator]: null })).errors?.[0]?.extensions['code']).toBe('BAD_INPUT');
    expect(await read('saw', 'rating')).toEqual({ rating: 5 });
  });

  test('an entity with as many properties as are allowed can be reviewed and changed', async () => {
    const { id } = await tool('saw', 5);
    const properties = Object.fromEntries(Array.from({ length: 99 }, (_, nth) => [`p${nth}`, nth]));
    await gateway.data('mutation ($input: UpdateEntityInput!) { updateEntity(input: $input) { entity { id } } }', {
      input: { id, properties },
    });
    expect(await read('saw', 'rating')).toEqual({ rating: 5 });
  });

  test('a sum that its type cannot hold is an error, until it fits again', async () => {
    const { reviews } = await tool('saw', 2 ** 31 - 1, 1);
    expect(await refusal('{ tool(name: "saw") { points } }')).toBe(
      'LIMIT_EXCEEDED: points of this Tool is too large for the type Int',
    );
    await gateway.data(`mutation { deleteReview(input: { id: "${reviews[0]}" }) { deletedId } }`);
    expect(await read('saw', 'points')).toEqual({ points: 1 });
  });

  test.each([
    '{ tool(name: "saw") { rating } }',
    '{ tools(orderBy: { rating: ASC }) { nodes { name } } }',
    '{ reviews(where: { tool: { rating: { gt: 1 } } }) { totalCount } }',
    '{ toolsAggregate { avg { rating } } }',
  ])('%s fails while the leader still computes the property', async (query) => {
    await tool('saw', 5);
    const isComputed = vi.spyOn(gateway.node, 'isComputed').mockReturnValue(false);
    for (let round = 0; round < 3; round++)
      expect(await refusal(query)).toMatch(/^DATABASE_BEHIND: rating is not computed/);
    isComputed.mockRestore();
    expect(await refusal(query)).toBeUndefined();
  });
});

test('a computed property with a rule is null for others, and no condition tells of it', async () => {
  gateway = new TestGateway(
    schemaWith(
      toolWith(
        'rating: Float @computed(avg: "reviews.stars") @index @access(read: ["users"])',
        `extend type User @subject ${open} extend type Tool ${open} extend type Review ${open}`,
      ),
    ),
  );
  const [{ id }, ada] = [await tool('saw', 5), await gateway.user('ada'), await gateway.user('bob')];
  await gateway.data(
    `mutation { updateTool(input: { id: "${id}", users: { connect: [{ id: "${ada}", hours: 1 }] } }) { tool { id } } }`,
  );
  const seenBy = (subject: string) => {
    gateway.subject = subject;
    return gateway.data(`{
      tool(name: "saw") { rating }
      tools(where: { rating: { gt: 4 } }) { totalCount }
      reviews(where: { tool: { rating: { gt: 4 } } }) { totalCount }
    }`);
  };
  expect(await seenBy('ada')).toEqual({ tool: { rating: 5 }, tools: { totalCount: 1 }, reviews: { totalCount: 1 } });
  expect(await seenBy('bob')).toEqual({ tool: { rating: null }, tools: { totalCount: 0 }, reviews: { totalCount: 0 } });
});

describe('declarations', () => {
  const keyOf = (types: string) =>
    [...(schemaWith(types).declarations.entities.get('Tool')?.properties.values() ?? [])].at(-1)?.computed?.key;

  test.each([
    ['n: Int @computed', 'must state one of count, sum, avg, min and max'],
    ['n: Int @computed(count: "reviews", sum: "reviews.stars")', 'must state one of count, sum, avg, min and max'],
    ['n: Int @computed(count: "review")', 'Tool has no list of associations "review"'],
    ['n: Int @computed(count: "name")', 'Tool has no list of associations "name"'],
    ['n: Int @computed(count: "reviews.stars")', 'count takes only a list: "reviews"'],
    ['n: Float @computed(avg: "reviews")', 'avg takes a list and one of its properties: "reviews.PROPERTY"'],
    ['n: Float @computed(avg: "reviews.star")', 'neither Review nor the associations of reviews have a property star'],
    ['n: Float @computed(avg: "reviews.text")', 'text is not an Int or a Float'],
    ['n: Float @computed(avg: "users.age")', 'a User can be in any number of such lists'],
    ['n: Float! @computed(avg: "reviews.stars")', 'its type must be Float, which is null for an empty list'],
    ['n: Int @computed(sum: "users.hours")', 'its type must be Float! or Float'],
    ['n: Int! @computed(max: "reviews.stars")', 'its type must be Int, which is null for an empty list'],
    ['n: Int @computed(min: "reviews.createdAt")', 'its type must be DateTime'],
    ['n: Int @computed(max: "reviews.text")', 'text is not an Int, a Float or a DateTime'],
    ['n: Float @computed(sum: "reviews.createdAt")', 'createdAt is not an Int or a Float'],
    ['n: Int @computed(count: "reviews", where: { text: { eq: "" } })', 'properties with @index'],
    ['n: Int @computed(count: "reviews", where: {})', 'its where is invalid: it states no condition'],
    ['n: Int @computed(count: "users", where: { id: { isMe: true } })', 'the value is the same for everybody'],
    ['n: Int @computed(count: "reviews", where: { tool: { createdAt: { eq: null } } })', 'is about other entities'],
    [
      'n: Int @computed(count: "users", where: { createdAt: { eq: null } })',
      'a User can be in any number of such lists',
    ],
    ['n: [Int] @computed(count: "reviews")', 'its type must be Int! or Int'],
    ['n: Int @computed(count: "reviews") @default(value: 1)', 'it has @default'],
    ['n: Review @association(type: "best") @computed(count: "reviews")', 'it is not a property of an entity'],
  ])('%s is refused', (field, reason) => {
    expect(() => schemaWith(toolWith(field))).toThrow(/^types\.graphql:4: n cannot be computed, since /);
    expect(() => schemaWith(toolWith(field))).toThrow(reason);
  });

  test('a computed property cannot be added up', () => {
    const thanks =
      'extend type Review { thanks: [User!]! @association(type: "thanks") n: Int @computed(count: "thanks") }';
    expect(() => schemaWith(toolWith('n: Int @computed(sum: "reviews.n")', thanks))).toThrow(
      'Review.n is computed itself',
    );
  });

  test.each(['@access(read: [])', '@access(field: "stars", read: [])'])(
    'a number about reviews with %s must be declared to include them',
    (rule) => {
      const hidden = `extend type Tool ${open} extend type Review ${rule}`;
      expect(() => schemaWith(toolWith('n: Float @computed(avg: "reviews.stars")', hidden))).toThrow(
        'state includeHidden: true',
      );
      expect(() =>
        schemaWith(toolWith('n: Float @computed(avg: "reviews.stars", includeHidden: true)', hidden)),
      ).not.toThrow();
    },
  );

  test.each([
    ['extend type Review @access(field: "stars", read: [])', '{ stars: { gt: 3 } }'],
    ['type Flag @entity @access(read: []) { name: String } extend type Review { flag: Flag }', '{ flag: null }'],
  ])('with %s, a count of those with %s must be declared to include hidden ones', (hidden, where) => {
    const rules = `extend type Tool ${open} extend type Review ${open} ${hidden}`;
    const counting = (more: string) => () => schemaWith(toolWith(`n: Int @computed(count: "reviews"${more})`, rules));
    expect(counting('')).not.toThrow();
    expect(counting(`, where: ${where}`)).toThrow('state includeHidden: true');
    expect(counting(`, where: ${where}, includeHidden: true`)).not.toThrow();
  });

  test('a changed condition, or a changed default that it compares, is another computation', () => {
    const counting = (bound: number) =>
      toolWith(`n: Int @computed(count: "reviews", where: { stars: { gt: ${bound} } })`);
    const schemas = [counting(1), counting(2), counting(1).replace('stars: Int', 'stars: Int @default(value: 3)')];
    expect(new Set(schemas.map(keyOf)).size).toBe(3);
  });

  test('renaming keeps the stored accumulators, and another computation does not', () => {
    const rating = toolWith('rating: Float @computed(avg: "reviews.stars")');
    const renamed = toolWith('mark: Float @computed(avg: "reviews.points")').replace(
      'stars: Int',
      'points: Int @was(name: "stars")',
    );
    expect(keyOf(renamed)).toBe(keyOf(rating));
    expect(keyOf(rating.replace('stars: Int', 'stars: Int @default(value: 3)'))).not.toBe(keyOf(rating));
  });
});
