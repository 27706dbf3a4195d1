import { expect, test } from 'vitest';
import { FileValues } from './file-values.ts';
import { recordsOf } from './testing/records-of.ts';
import { readXmlGraph } from './xml-graph.ts';

test('a graph in one long line is read piece by piece', async () => {
  const nodes = Array.from({ length: 20_000 }, (_, nth) => `<node id="n${nth}"/>`);
  const lines = async function* (): AsyncGenerator<readonly string[]> {
    yield [`<graphml><graph>${nodes.join('')}</graph></graphml>`];
  };
  const groups: number[] = [];
  for await (const records of readXmlGraph(lines(), new FileValues())) groups.push(records.length);
  expect(groups.reduce((sum, count) => sum + count, 0)).toBe(20_000);
  expect(Math.max(...groups)).toBeLessThan(2_000);
});

test.each([
  [
    'GraphML',
    '<graphml><key id="d0" for="node" attr.name="color" attr.type="string"><default>yellow</default></key><key id="d1" for="edge" attr.name="weight" attr.type="double"><default>1.5</default></key><graph><node id="a"/><node id="b"><data key="d0">green</data></node><edge source="a" target="b"/></graph></graphml>',
  ],
  [
    'GEXF',
    '<gexf><graph><attributes class="node"><attribute id="0" title="color" type="string"><default>yellow</default></attribute></attributes><attributes class="edge"><attribute id="0" title="weight" type="float"><default>1.5</default></attribute></attributes><nodes><node id="a"/><node id="b"><attvalues><attvalue for="0" value="green"/></attvalues></node></nodes><edges><edge source="a" target="b"/></edges></graph></gexf>',
  ],
])('%s: nodes and edges without a value have the default that the file declares', async (_name, text) => {
  const lines = async function* (): AsyncGenerator<readonly string[]> {
    yield [text];
  };
  expect(await recordsOf(lines)).toMatchObject({
    records: [
      { name: 'a', properties: { color: 'yellow' } },
      { name: 'b', properties: { color: 'green' } },
      { from: 'a', to: 'b', properties: { weight: 1.5 } },
    ],
  });
});
