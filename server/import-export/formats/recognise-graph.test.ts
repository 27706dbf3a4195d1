// Goal: graph files from other programs and people are read correctly, or refused with the cause. Method: a small file in the form of each
// format, with its graph as lines: `a b` is an edge from a to b, `a` alone is an entity; time and properties follow.
import { expect, test } from 'vitest';
import { FormatError } from './format-error.ts';
import { recogniseGraph } from './recognise-graph.ts';
import { recordBytesMax } from './table-rows.ts';
import { graphOf, linesOf } from './testing/records-of.ts';

const formats: readonly (readonly [name: string, text: string, graph: readonly string[]])[] = [
  ['SNAP', '# Undirected graph: x.txt\n# Nodes: 3 Edges: 2\n# FromNodeId\tToNodeId\n0\t1\n1\t2\n', ['0 1', '1 2']],
  [
    'SNAP with signs',
    '# Nodes: 3 Edges: 2\n# FromNodeId\tToNodeId\tSign\n0\t1\t-1\n1\t2\t1\n',
    ['0 1 Sign=-1', '1 2 Sign=1'],
  ],
  [
    'SNAP with times',
    '9 8 1082040961\n8 7 1082040962\n',
    ['9 8 2004-04-15T14:56:01.000Z', '8 7 2004-04-15T14:56:02.000Z'],
  ],
  [
    'SNAP with rating and time',
    '6,2,4,1289241911.72836\n6,5,2,1289241941\n',
    ['6 2 2010-11-08T18:45:11.728Z weight=4', '6 5 2010-11-08T18:45:41.000Z weight=2'],
  ],
  ['SNAP as a table', 'node_1,node_2\n0,747\n1,4257\n', ['0 747', '1 4257']],
  ['KONECT', '% sym unweighted\n% 2 3 3\n1 2\n2 3\n', ['1 2', '2 3']],
  [
    'KONECT with weights and times',
    '% asym positive\n1 2  3 1082008561\n2 3 0.5\t1082008620\n',
    ['1 2 2004-04-15T05:56:01.000Z weight=3', '2 3 2004-04-15T05:57 weight=0.5'],
  ],
  ['KONECT with times alone', '% sym unweighted\n1 2 1 1082008620\n', ['1 2 2004-04-15T05:57']],
  ['Network Repository', '% sym unweighted\n% 3 4 4\n1,2\n3,4\n', ['1 2', '3 4']],
  ['MatrixMarket', '%%MatrixMarket matrix coordinate pattern symmetric\n% by hand\n3 3 2\n2 1\n3 2\n', ['2 1', '3 2']],
  [
    'MatrixMarket with values',
    '%%MatrixMarket matrix coordinate real general\n3 3 2\n1 2 0.25\n3 1 1e-3\n',
    ['1 2 weight=0.25', '3 1 weight=0.001'],
  ],
  [
    'NetworkX',
    "0 1 {}\n1 2 {'weight': 7, 'color': 'light green', 'new': True}\n",
    ['0 1', '1 2 weight=7 color="light green" new=true'],
  ],
  [
    'NetworkX with tabs, where weights are missing',
    'Ada K\tBob\t2.5\nAda K\tEve\nBob\tEve\t1\n',
    ['Ada K Bob weight=2.5', 'Ada K Eve', 'Bob Eve weight=1'],
  ],
  ['names with weights', 'ada,bob,0.5\nbob,eve,1\n', ['ada bob weight=0.5', 'bob eve weight=1']],
  [
    'PostgreSQL COPY',
    'from\tto\ttime\tnote\nada\tbob\t\\N\t\\N\nada\t\\N\t\\N\t\\N\n',
    ['ada bob', 'line 3: an id is missing'],
  ],
  [
    'vertices of igraph',
    'vertex ID,name,age\n0,Ada,36.0\n1,Bob,41.0\n',
    ['0 name="Ada" age=36', '1 name="Bob" age=41'],
  ],
  [
    'Mastodon',
    'Account address,Show boosts,Languages\ncarol@remote.example,true,\n',
    ['carol@remote.example Show boosts=true'],
  ],
  [
    'numbered rows of R',
    '"from" "to" "weight"\n"1" "ada" "Bob K" 0.5\n"2" "Bob K" "eve" NA\n',
    ['ada Bob K weight=0.5', 'Bob K eve'],
  ],
  ['followers of X', 'user_id,follower_id\n12,345\n', ['345 12']],
  ['NetworkX with words', 'a b friend\nb c colleague\n', ['a b label="friend"', 'b c label="colleague"']],
  ['pandas', ',source,target\n0,ada,bob\n1,bob,eve\n', ['ada bob', 'bob eve']],
  ['numpy', '1.000000000000000000e+00 2.000000000000000000e+00\n', ['1 2']],
  [
    'Gephi, edges',
    'Source,Target,Type,Id,Label,timeset,Weight\nada,bob,Undirected,0,,,1.0\nbob,eve,Undirected,1,work,,2.5\n',
    ['ada bob weight=1', 'bob eve label="work" weight=2.5'],
  ],
  [
    'kinds of relationships',
    'from,to,type\nada,bob,family\nbob,eve,colleague\n',
    ['ada bob type="family"', 'bob eve type="colleague"'],
  ],
  [
    'Gephi, nodes',
    'Id;Label;Age\nada;"Ada; Lovelace";36\nbob;Bob;\n',
    ['ada name="Ada; Lovelace" Age=36', 'bob name="Bob"'],
  ],
  [
    'Neo4j, relationships',
    ':START_ID,role,since:int,:END_ID,:TYPE\nkeanu,"Neo, or One",1999,laurence,KNOWS\n',
    ['keanu laurence role="Neo, or One" since=1999 type="KNOWS"'],
  ],
  [
    'Neo4j, nodes',
    'personId:ID(Person),name,born:int,nick:string[],x:IGNORE,:LABEL\nkeanu,Keanu Reeves,1964,K;Neo,9,Person\n',
    ['keanu name="Keanu Reeves" born=1964 nick=["K","Neo"] label="Person"'],
  ],
  [
    'names and long ids',
    '76561198000000001 76561198000000002\nmichael 太郎\n',
    ['76561198000000001 76561198000000002', 'michael 太郎'],
  ],
  [
    'names with spaces',
    'Michael Scott\tSelina Kyle\nSelina Kyle\tZoë\n',
    ['Michael Scott Selina Kyle', 'Selina Kyle Zoë'],
  ],
  [
    'Excel with separator and title',
    'sep=;\nFriends 2024;;\n;;\nQuelle;Ziel;Weight\n1;2;0,5\n2;3;1,5\n',
    ['1 2 weight=0.5', '2 3 weight=1.5'],
  ],
  ['a title above spaces', 'Friends of the year 2024\n\n1 2\n2 3\n', ['1 2', '2 3']],
  [
    'quotes and line ends in cells',
    'from,to,note\n1,2,"two\nlines, ""quoted"""\n2,3,"x"\n',
    ['1 2 note="two\\nlines, \\"quoted\\""', '2 3 note="x"'],
  ],
  [
    'PostgreSQL',
    'from,to,time\n1,2,2024-12-31 18:30:00.000123+00\n2,3,2024-12-31 18:30:00+01\n',
    ['1 2 2024-12-31T18:30', '2 3 2024-12-31T17:30'],
  ],
  [
    'dates of a spreadsheet in Japanese',
    'from,to,date\n1,2,2024/1/5\n2,3,2024/1/5 9:30\n',
    ['1 2 2024-01-05T00:00', '2 3 2024-01-05T09:30'],
  ],
  ['dates', 'from;to;date\n1;2;2024-12-31\n2;3;2024-12-31 18:30\n', ['1 2 2024-12-31T00:00', '2 3 2024-12-31T18:30']],
  ['channels', 'from,to\nada,bob\n#general,#random\n# a comment\n', ['ada bob', '#general #random']],
  [
    'GraphML',
    '<?xml version="1.0"?>\n<graphml xmlns="http://graphml.graphdrawing.org/xmlns">\n<key id="d0" for="edge" attr.name="weight" attr.type="double"/>\n<key id="d1" for="node" attr.name="label" attr.type="string"/>\n<graph edgedefault="undirected">\n<node id="n0"><data key="d1">Ada &amp; Co</data></node>\n<node id="n1"/>\n<edge source="n0" target="n1"><data key="d0">1.5</data></edge>\n</graph></graphml>\n',
    ['n0 name="Ada & Co"', 'n1', 'n0 n1 weight=1.5'],
  ],
  [
    'GEXF',
    '<gexf version="1.3"><graph>\n<attributes class="node"><attribute id="0" title="age" type="integer"/></attributes>\n<attributes class="edge"><attribute id="0" title="kind" type="string"/></attributes>\n<nodes><node id="0" label="Myriel"><attvalues><attvalue for="0" value="60"/></attvalues></node><node id="1" label="Napoleon"/></nodes>\n<edges><edge id="0" source="0" target="1" weight="2" start="2024-12-31"><attvalues><attvalue for="0" value="met"/></attvalues></edge></edges></graph></gexf>',
    ['0 name="Myriel" age=60', '1 name="Napoleon"', '0 1 2024-12-31T00:00 weight=2 kind="met"'],
  ],
];

test.each(formats)('%s', async (_name, text, graph) => {
  expect(await graphOf(text)).toEqual(graph);
});

test.each<readonly [name: string, text: string, cause: string | RegExp]>([
  ['an error of a spreadsheet', '1\t2\n#REF!\t4\n', 'line 2: #REF! is an error of a spreadsheet, not a value'],
  [
    'an id that a spreadsheet rounded',
    'Source;Target\n7,65612E+16;1\n7.65612E+16;2\n',
    /line 2: the id 7,65612E\+16 was rounded[^]*line 3: the id 7.65612E\+16 was rounded/,
  ],
  ['a missing id', '1,2\n3,\n', 'line 2: an id is missing'],
  ['NaN among numbers', '1 2\n3 NaN\n4 5\n', 'line 2: an id is missing'],
  ['too many values', '1 2\n3 4 5 6\n5 6\n', 'line 2: it has 4 values where 2 are expected'],
  [
    'a quote that is never closed',
    'from,to,note\na,b,"x"\nc,d,"y\ne,f,z\n',
    'line 3: a quote is opened and never closed',
  ],
  ['a date of two meanings', 'from,to,time\n1,2,2024-01-02\n1,3,2024-13-02\n', /13/],
])('%s is reported, and the other lines are read', async (_name, text, cause) => {
  const graph = await graphOf(text);
  expect(graph.join('\n')).toMatch(cause);
});

test.each<readonly [name: string, text: string, cause: RegExp]>([
  ['nothing', '\n# only this\n', /holds no edges/],
  ['one value a line', 'ada\nbob\n', /one value only/],
  [
    'a table of names without a header',
    'Ada,Bob,friend\nBob,Eve,friend\n',
    /which columns are the ends of an edge\? .* Ada, Bob, friend/,
  ],
  [
    'GML',
    'Creator "Mark Newman"\ngraph\n[\n  node\n  [\n    id 1\n  ]\n]\n',
    /a GML file cannot be read: save .* as GraphML/,
  ],
  ['Graphviz', 'strict digraph "G" {\n  a -> b;\n  b -> c;\n}\n', /a Graphviz \(DOT\) file cannot be read/],
  ['Pajek', '*Vertices 2\n1 "Ada"\n2 "Bob"\n*Edges\n1 2 1\n', /a Pajek file cannot be read/],
  ['an adjacency list', '# x.py\n0 1 2 3\n1 2 3\n2 3\n3\n', /adjacency list: write one edge on each line/],
  ['people and films of KONECT', '% bip unweighted\n1 1\n1 2\n', /joins two kinds of things/],
  [
    'people and films of MatrixMarket',
    '%%MatrixMarket matrix coordinate pattern general\n2 3 1\n1 3\n',
    /joins two kinds of things/,
  ],
  ['people and films of Neo4j', ':START_ID(Person),:END_ID(Movie)\na,b\n', /joins Person with Movie/],
  ['a dense matrix', '%%MatrixMarket matrix array real general\n2 2\n1\n0\n0\n1\n', /must be a "matrix coordinate"/],
  ['a web page', '<!doctype html>\n<html><body></body></html>', /only GraphML and GEXF/],
  ['DIMACS', 'c by hand\np edge 3 2\ne 1 2\ne 2 3\n', /a DIMACS file cannot be read/],
  ['GDF', 'nodedef>name VARCHAR,label VARCHAR\ns1,Site\nedgedef>node1 VARCHAR,node2 VARCHAR\ns1,s2\n', /a GDF file/],
  ['UCINET', 'dl n=3 format=edgelist1\nlabels embedded:\ndata:\na b 1\n', /a UCINET DL file/],
  [
    'a dump of SQL',
    '-- by hand\nINSERT INTO friends VALUES (1,2);\nINSERT INTO friends VALUES (2,3);\n',
    /save the table as CSV/,
  ],
  ['a Twitter archive', 'window.YTD.follower.part0 = [\n  {\n    "follower" : { "accountId" : "1" }\n  }\n]', /jq -c/],
  ['a list of neighbours with properties', "0 2\n1 {'weight': 4}\n2 {}\n", /adjacency list/],
  ['a list of neighbours with colons', '0: 1 2\n1: 2\n2:\n', /adjacency list/],
  ['circles of SNAP', 'circle0\t71\t215\t54\ncircle1\t173\ncircle2\t155\t99\t327\t140\n', /adjacency list/],
  ['LGL', '# a\nb 1\nc 2\n# b\nc 3\n', /adjacency list/],
  ['a matrix', '0 1 0\n1 0 1\n0 1 0\n', /adjacency matrix/],
  ['a matrix with names', ';ada;bob\nada;0;2\nbob;1;0\n', /adjacency matrix/],
  [
    'names with spaces between spaces',
    'Ada Lovelace Bob Smith\nBob Smith Eve Adams\n',
    /names seem to contain spaces: separate the values with tabs/,
  ],
  [
    'a table with titles in another language',
    'Nr;Name;Alter\n1;Ada;36\n2;Bob;41\n',
    /The first row is Nr, Name, Alter: .* with --id$/,
  ],
  ['broken XML', '<graphml><graph>\n<node id="a"></graph></graphml>', /no XML: unexpected close tag/],
])('%s is refused with the cause', async (_name, text, cause) => {
  await expect(graphOf(text)).rejects.toThrow(FormatError);
  await expect(graphOf(text)).rejects.toThrow(cause);
});

test('the user says which columns count where the file does not', async () => {
  const table = 'Kunde;Seit;Kontakt\nAda;2020-01-01;Bob\n';
  expect(await graphOf(table, { from: 'kunde', to: 'Kontakt' })).toEqual(['Ada Bob 2020-01-01T00:00']);
  expect(await graphOf('Ada,2020-01-01,Bob\n', { columns: ['from', 'time', 'to'] })).toEqual([
    'Ada Bob 2020-01-01T00:00',
  ]);
  expect(await graphOf('Ada,x,Bob\n', { columns: ['from', '-', 'to'] })).toEqual(['Ada Bob']);
  expect(await graphOf('1,2,3\n', { from: '3', to: '1' })).toEqual(['3 1 column2=2']);
  expect(await graphOf('ada\nbob\n', { columns: ['id'] })).toEqual(['ada', 'bob']);
  expect(await graphOf('Sea,cinema,x1\n', { columns: ['title', 'source', 'code'], key: 'code' })).toEqual([
    'x1 title="Sea" source="cinema"',
  ]);
  await expect(graphOf('Titel,Ort,Nr\nSea,Ulm,x1\n', { key: 'code' })).rejects.toThrow(
    /which column is code\? .*--columns/,
  );
  await expect(graphOf(table, { from: 'Kunde', to: 'Freund' })).rejects.toThrow(
    'there is no column Freund; there are Kunde, Seit, Kontakt',
  );
});

test('the user names the column with the handles of an address book, and the parts of a name are joined', async () => {
  const linkedIn =
    'Notes:\n"Some email addresses are missing, as their owners want."\n\nFirst Name,Last Name,URL,Company\nAda,Lovelace,in/ada,"Engines, Ltd."\n';
  const kinds = new Map([['name', 'text']] as const);
  expect(await graphOf(linkedIn, { id: 'url', kinds })).toEqual([
    'in/ada name="Ada Lovelace" First Name="Ada" Last Name="Lovelace" Company="Engines, Ltd."',
  ]);
  await expect(graphOf(linkedIn, { id: 'handle' })).rejects.toThrow(
    'there is no column handle. The first row is First',
  );
});

test('a column stands for a declared property however its title is written', async () => {
  const kinds = new Map([
    ['publishedAt', 'time'],
    ['minutes', 'number'],
    ['code', 'text'],
    ['createdAt', 'time'],
  ] as const);
  const table = 'CODE,Published At,MINUTES,Created At,Remark\nx1,2026-01-03,007,2026-01-04,new\n';
  expect(await graphOf(table, { kinds, key: 'code' })).toEqual([
    'x1 publishedAt="2026-01-03T00:00:00.000Z" minutes=7 createdAt="2026-01-04T00:00:00.000Z" Remark="new"',
  ]);
  expect(await graphOf('code,Minutes,minutes\nx1,5,7\n', { kinds, key: 'code' })).toEqual(['x1 Minutes=5 minutes=7']);
});

test('true and false are read as databases and spreadsheets write them, and other words are refused', async () => {
  const kinds = new Map([['open', 'boolean']] as const);
  const table = (...cells: string[]): string => `code,open\n${cells.map((cell, nth) => `x${nth},${cell}\n`).join('')}`;
  expect(await graphOf(table('TRUE', 't', '1', 'Yes', 'f', '0', 'n/a'), { kinds, key: 'code' })).toEqual([
    'x0 open=true',
    'x1 open=true',
    'x2 open=true',
    'x3 open=true',
    'x4 open=false',
    'x5 open=false',
    'x6',
  ]);
  expect(await graphOf(table('WAHR'), { kinds, key: 'code' })).toEqual(['line 2: "WAHR" is neither true nor false']);
});

test('a column whose first thousand cells are numbers may hold a text later', async () => {
  const ages = Array.from({ length: 1_200 }, (_, nth) => `p${nth},${nth}\n`);
  const graph = await graphOf(`id,age\n${ages.join('')}last,over 90\n`);
  expect(graph.slice(-2)).toEqual(['p1199 age=1199', 'last age="over 90"']);
});

test('a header that nobody can tell from names is pointed out', async () => {
  const describe = async (text: string, columns?: readonly string[]): Promise<string> => {
    const graph = await recogniseGraph(linesOf(text), columns === undefined ? {} : { columns });
    return graph.description;
  };
  expect(await describe('Kunde;Kontakt\nAda;Bob\n')).toBe(
    'edges separated by semicolons; columns: from, to; line 1 counts as an edge: if it names the columns, add --from "Kunde" --to "Kontakt"',
  );
  expect(await describe('Source;Target\nAda;Bob\n')).toBe(
    'edges separated by semicolons; columns: from (Source), to (Target)',
  );
  expect(await describe('Kürzel;Alter\nada;36\n', ['id', 'age'])).toBe(
    'entities separated by semicolons; columns: id, age; line 1 counts as an entity: if it names the columns, remove the line',
  );
  expect(await describe('Kunde;Kontakt\nAda;Bob\n', ['from', 'to'])).toMatch(
    /line 1 counts as an edge: if it names the columns, remove the line$/,
  );
});

const rows = [
  ['Source', 'Target', 'Weight', 'Date', 'Note'],
  ['1', '2', '0.5', '2024-12-31', 'work'],
  ['2', '3', '1.5', '2024-01-02', 'old friends'],
  ['3', '1', '2', '2023-05-06', ''],
];
const meant = [
  '1 2 2024-12-31T00:00 weight=0.5 Note="work"',
  '2 3 2024-01-02T00:00 weight=1.5 Note="old friends"',
  '3 1 2023-05-06T00:00 weight=2',
];
const joined = (separator: string, change: (cell: string, column: number) => string = (cell) => cell): string =>
  `${rows.map((row) => row.map(change).join(separator)).join('\n')}\n`;

// Other encodings and line ends: server/import-export/text and graph-survey.test.ts.
test.each([
  ['commas', joined(',')],
  ['semicolons, and a comma in numbers', joined(';', (cell) => cell.replace(/^(\d)\.(\d)$/, '$1,$2'))],
  ['tabs', joined('\t')],
  ['bars', joined('|')],
  ['quotes around everything', joined(',', (cell) => `"${cell}"`)],
  ['spaces around everything', joined(',', (cell) => ` ${cell} `)],
  ['a line for the separator', `sep=;\n${joined(';')}`],
  ['a title', `Friends, 2024\n${joined(',')}`],
  ['a title as spreadsheets save it', `Friends;;;;\n;;;;\n${joined(';')}`],
  ['groups above the header', `Who,,What,,\n${joined(',')}`],
  ['empty rows', joined(',').replaceAll('\n', '\n,,,,\n\n')],
  ['a comma at the end of each row', joined(',').replaceAll('\n', ',\n')],
  [
    'a column of row numbers',
    joined(',')
      .replaceAll(/^/gm, ',')
      .replaceAll(/^,(?=\d)/gm, '7,')
      .replace(/(7)?,$/, ''),
  ],
  ['names of columns in capitals', joined(',').replace('Source,Target,Weight,Date', 'SOURCE,TARGET,WEIGHT,DATE')],
  ['dates with dots', joined(',', (cell) => cell.replace(/^(\d{4})-(\d\d)-(\d\d)$/, '$3.$2.$1'))],
  [
    'ids as a program of numbers writes them',
    joined(',', (cell, column) => (column < 2 && /\d/.test(cell) ? `${cell}.0` : cell)),
  ],
])('a table that was saved again with %s means the same', async (_name, text) => {
  expect(await graphOf(text)).toEqual(meant);
});

test.each([
  ['#1 reason', 'Air, and light'],
  ['# Walks', 'Send this:\n{"size": 1}\nand wait.'],
  ['```js', 'Sunny\n\n#sea #sun'],
  ['a -> b', '{"size": 1}\n% bip unweighted\n|--|--|\n(2 rows)'],
  ['a;b;c;d;e', 'ends with {}'],
  ['#N/A in Excel', '    indented\n'],
  ['Diary', Array.from({ length: 1_500 }, (_, day) => `Day ${day}, camp, dry`).join('\n')],
])('no guess touches a table with a header whose rows begin with %s', async (title, body) => {
  const cell = /[",\n]/.test(body) ? `"${body.replaceAll('"', '""')}"` : body;
  const slugs = ['a', 'b', 'c', 'd', 'e', 'f'];
  const table = `title,slug,body\n${slugs.map((slug) => `${title},${slug},${cell}\n`).join('')}`;
  expect(await graphOf(table, { key: 'slug' })).toEqual(
    slugs.map((slug) => `${slug} title=${JSON.stringify(title)} body=${JSON.stringify(body)}`),
  );
});

test('the lines of a broken or oversized record never become entities', async () => {
  expect(await graphOf('id,body\na,"x\nb,a "word" here\nc,y"\nd,z\ne,"open\nf,g\n')).toEqual([
    expect.stringMatching(/^line 2: .* not doubled: the row goes on to line 4$/),
    'd body="z"',
    expect.stringMatching(/^line 6: a quote is opened and never closed/),
  ]);
  const lines = `b,${'x'.repeat(1_021)}\n`.repeat(recordBytesMax / 1_024 - 1);
  expect(await graphOf(`id,body\na,"${lines}"\n`)).toHaveLength(1);
  await expect(graphOf(`id,body\na,"${lines}${'é'.repeat(512)}"\n`)).rejects.toThrow(
    `more than ${recordBytesMax} bytes`,
  );
});
