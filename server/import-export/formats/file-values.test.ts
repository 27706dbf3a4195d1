// Goal: a value whose meaning is not sure stays the text that stands in the file, whichever format it has, and the user is warned. Method: a
// small file for each way to write a value, with its graph as lines (`graphOf`), and the warning that the user gets.
import { expect, test } from 'vitest';
import { graphOf, linesOf, recordsOf } from './testing/records-of.ts';

async function doubtsOf(text: string): Promise<string> {
  const found = await recordsOf(() => linesOf(text));
  return found.doubts.join('\n');
}

type Case = readonly [name: string, text: string, graph: readonly string[], warned?: RegExp];

const numbers: readonly Case[] = [
  [
    'thousands of an English spreadsheet',
    'Source,Target,n\n"1,000","2,000","1,200"\n"3,000","1,000",950\n',
    ['1,000 2,000 n="1,200"', '3,000 1,000 n="950"'],
    /^n: "1,200" in line 2 stays a string, and so does the column$/,
  ],
  [
    'thousands between tabs',
    'from\tto\tn\na\tb\t1,200\nb\tc\t950\n',
    ['a b n="1,200"', 'b c n="950"'],
    /"1,200" in line 2/,
  ],
  [
    'thousands of a German spreadsheet',
    'handle;followers\nada;1.234\nbob;12.050\ncyd;999\n',
    ['ada followers="1.234"', 'bob followers="12.050"', 'cyd followers="999"'],
    /^followers: "1\.234" in line 2 stays a string/,
  ],
  ['three decimals beside others', 'a;b;1,250\nb;c;0,5\n', ['a b weight=1.25', 'b c weight=0.5'], /^$/],
  ['three decimals of a program', 'a b 1.250\nb c 2.125\n', ['a b weight=1.25', 'b c weight=2.125'], /^$/],
  ['millions', 'id;n\na;1.234.567\n', ['a n="1.234.567"'], /1\.234\.567/],
  [
    'thousands and decimals',
    'id;n;m\na;1.250,75;1,250.75\nb;1.234;1,234,567\nc;7;0.5\n',
    ['a n=1250.75 m=1250.75', 'b n=1234 m=1234567', 'c n=7 m=0.5'],
    /^$/,
  ],
  [
    'thousands of Swiss and French spreadsheets',
    "id;n;m\na;1'250.75;1\u00A0250,75\nb;1'234;1\u202F234\n",
    ['a n=1250.75 m=1250.75', 'b n=1234 m=1234'],
    /^$/,
  ],
  ['digits of a Japanese keyboard', 'id,n\n７,３６\n', ['7 n=36'], /^$/],
  [
    'codes, phone numbers and long ids',
    'id,zip,phone,uid,hash\na,10115,+4930123,7,12e5\nb,02139,0041791,9007199254740993,77\n',
    [
      'a zip="10115" phone="+4930123" uid="7" hash="12e5"',
      'b zip="02139" phone="0041791" uid="9007199254740993" hash="77"',
    ],
    /^zip: "02139" in line 3 stays a string, and so does the column\nphone: /,
  ],
  ['signs', '1 2 +1\n2 3 -1\n', ['1 2 weight=1', '2 3 weight=-1'], /^$/],
  ['codes with a plus', '1 2 +41\n2 3 +49\n', ['1 2 weight="+41"', '2 3 weight="+49"'], /"\+41" in line 1/],
  ['a number that a spreadsheet shortened', 'id,n\na,1.23457E+11\n', ['a n="1.23457E+11"'], /1\.23457E\+11/],
  ['exponents of programs', 'a b 1e-05\nb c 2.5e+3\n', ['a b weight=0.00001', 'b c weight=2500'], /^$/],
  ['a weight that is no number', 'from,to,weight\n1,2,about 3\n1,3,n/a\n', ['1 2 weight="about 3"', '1 3']],
  [
    'long ids of GraphML',
    '<graphml><key id="d0" for="node" attr.name="uid" attr.type="long"/><graph><node id="a"><data key="d0">9007199254740993</data></node></graph></graphml>',
    ['a uid="9007199254740993"'],
    /^uid: "9007199254740993"/,
  ],
  [
    'long ids of GEXF',
    '<gexf><graph><attributes class="node"><attribute id="0" title="uid" type="long"/></attributes><nodes><node id="a"><attvalues><attvalue for="0" value="9007199254740993"/></attvalues></node></nodes></graph></gexf>',
    ['a uid="9007199254740993"'],
  ],
  ['long ids of Neo4j', ':ID,uid:long\na,9007199254740993\n', ['a uid="9007199254740993"']],
];

const times: readonly Case[] = [
  [
    'steps, also beyond 1000',
    'source,target,time\na,b,980\nb,c,1000\nc,d,3020\n',
    ['a b time=980', 'b c time=1000', 'c d time=3020'],
    /^time: "980" in line 2 is not surely a time, and becomes a property$/,
  ],
  ['years', 'from,to,since\na,b,1999\nb,c,2004\n', ['a b 1999-01-01T00:00', 'b c 2004-01-01T00:00'], /^$/],
  ['days of a spreadsheet', 'from,to,date\na,b,45657\n', ['a b date=45657'], /"45657" in line 2 is not surely a time/],
  [
    'a day or a month',
    'from,to,date\na,b,02/01/2024\n',
    ['a b date="02/01/2024"'],
    /"02\/01\/2024" in line 2 is not surely a time/,
  ],
  [
    'a day, as another line shows',
    'from,to,date\na,b,02/01/2024\nb,c,13/01/2024\n',
    ['a b 2024-01-02T00:00', 'b c 2024-01-13T00:00'],
    /^$/,
  ],
  [
    'a month, as another line shows',
    'from,to,date\na,b,2/1/2024 6:30 PM\nb,c,12/31/2024 12:05 AM\n',
    ['a b 2024-02-01T18:30', 'b c 2024-12-31T00:05'],
    /^$/,
  ],
  [
    'a word among dates',
    'from,to,date\na,b,long ago\nb,c,2024-01-02\n',
    ['a b date="long ago"', 'b c 2024-01-02T00:00'],
    /"long ago" in line 2 is not surely a time/,
  ],
  [
    'unknown times of KONECT',
    '% sym weighted\n1 2 1 0\n2 3 5 1082008620\n',
    ['1 2 weight=1', '2 3 2004-04-15T05:57 weight=5'],
    /^$/,
  ],
  [
    'steps of GEXF',
    '<gexf><graph timeformat="integer"><edges><edge source="a" target="b" start="20"/><edge source="b" target="c" start="1200" end="1300"/></edges></graph></gexf>',
    ['a b start=20', 'b c start=1200 end="1300"'],
    /^start: "20" in line 1 is not surely a time/,
  ],
  [
    'timestamps of GEXF 1.3',
    '<gexf><graph><edges><edge source="a" target="b" timestamp="2020-01-01"/><edge source="b" target="c" timestamps="&lt;[2021-01-01, 2022-01-01]&gt;"/></edges></graph></gexf>',
    ['a b 2020-01-01T00:00', 'b c 2021-01-01T00:00 timestamps="<[2021-01-01, 2022-01-01]>"'],
  ],
  [
    'spells of GEXF',
    '<gexf><graph><edges><edge source="a" target="b"><spells><spell start="2010-01-01" end="2010-02-01"/></spells></edge><edge source="b" target="c" intervals="&lt;[2010-01-01, 2010-02-01); [2011-01-01, 2012-01-01]&gt;"/></edges></graph></gexf>',
    [
      'a b 2010-01-01T00:00 spells="[2010-01-01, 2010-02-01]"',
      'b c 2010-01-01T00:00 intervals="<[2010-01-01, 2010-02-01); [2011-01-01, 2012-01-01]>"',
    ],
  ],
];

const more: readonly Case[] = [
  [
    'the span of an edge in a table of Gephi',
    'Source,Target,Id,timeset,date\na,b,0,"<[2013-01-01, 2014-01-01]>",\nb,c,1,,2015-01-01\n',
    ['a b 2013-01-01T00:00 timeset="<[2013-01-01, 2014-01-01]>"', 'b c 2015-01-01T00:00'],
  ],
  [
    'names of months',
    'from,to,time\na,b,"Jan 5, 2024"\na,c,5 January 2024 18:30\na,d,Wed Oct 10 20:19:24 +0100 2018\n',
    ['a b 2024-01-05T00:00', 'a c 2024-01-05T18:30', 'a d 2018-10-10T19:19:24.000Z'],
    /^$/,
  ],
];

const missing: readonly Case[] = [
  ['NULL of mysql -B', 'handle\tbio\nada\tNULL\nNULL\tx\n', ['ada', 'line 3: an id is missing']],
  [
    'escapes of mysql -B',
    String.raw`handle	bio	note
ada	one\ntwo C:\\temp	NULL
`,
    ['ada bio="one\\ntwo C:\\\\temp"'],
  ],
  ['paths between tabs', 'handle\tpath\nada\tC:\\new\n', [String.raw`ada path="C:\\new"`]],
  ['NA and n/a between numbers', 'id,n,m\na,NA,1.5\nb,7,n/a\n', ['a m=1.5', 'b n=7'], /^$/],
  ['NA between numbers tells the meaning of NA between texts', 'id,n,note\na,NA,x\nb,7,NA\n', ['a note="x"', 'b n=7']],
  [
    'NA between texts alone',
    'id,country\na,NA\nb,DE\n',
    ['a country="NA"', 'b country="DE"'],
    /^country: "NA" in line 2 stays a string$/,
  ],
  ['NA of R, which puts texts in quotes', '"id","city"\n"a",NA\n"b","Ulm"\n', ['a', 'b city="Ulm"'], /^$/],
  ['NaN of pandas', 'id,note\na,NaN\nb,x\n', ['a', 'b note="x"']],
];

const names: readonly Case[] = [
  ['arrows', 'ada -> bob\nbob -> Eve Adams\n', ['ada bob', 'bob Eve Adams']],
  ['arrows without spaces, and weights', 'ada->bob,3\nbob->eve,4\n', ['ada bob weight=3', 'bob eve weight=4']],
  ['arrows and weights between spaces', 'ada → bob 3\nbob → eve 4\n', ['ada bob weight=3', 'bob eve weight=4']],
  ['dashes', 'ada — bob\nAnne-Marie — ada\n', ['ada bob', 'Anne-Marie ada']],
  [
    'names with dashes between commas',
    'Ulm - Ost,Bonn - Nord\nBonn - Nord,Kiel - West\n',
    ['Ulm - Ost Bonn - Nord', 'Bonn - Nord Kiel - West'],
  ],
  ['mail addresses', '<ada@example.org> <bob@example.org>\n', ['ada@example.org bob@example.org']],
  ['no-break spaces', '1\u00A02\n1\u00A0\u00A03\n', ['1 2', '1 3']],
  ['versions', 'from,to\n1.0,1.1\n1.1,2.0\n', ['1.0 1.1', '1.1 2.0']],
  [
    'a number among the names of NetworkX',
    "ada bob {'weight': 1}\nbob 7 {'weight': 2, 'tags': ['x', 'y'], 'on': datetime.date(2020, 1, 2), 'no': None}\n",
    ['ada bob weight=1', 'bob 7 weight=2 tags=["x","y"] on="datetime.date(2020, 1, 2)"'],
  ],
];

const properties: readonly Case[] = [
  [
    'names that every object has',
    'from,to,constructor,__proto__\na,b,Ferrari,x\n',
    ['a b constructor="Ferrari" __proto__="x"'],
  ],
  [
    'the same in JSON lines',
    '{"id":"a","constructor":"Ferrari","toString":"x"}\n',
    ['a constructor="Ferrari" toString="x"'],
  ],
  [
    'texts and numbers of JSON lines',
    '{"id":"a","zip":"10115","n":7,"yes":"true","no":"NULL"}\n',
    ['a zip="10115" n=7 yes="true" no="NULL"'],
  ],
  ['a name and a label', 'id,Label,name\na,A.,Ada\nb,B.,\n', ['a label="A." name="Ada"', 'b name="B."']],
  [
    'a name and a label in GEXF',
    '<gexf><graph><attributes class="node"><attribute id="0" title="name" type="string"/></attributes><nodes><node id="a" label="A."><attvalues><attvalue for="0" value="Ada"/></attvalues></node></nodes></graph></gexf>',
    ['a label="A." name="Ada"'],
  ],
  ['two columns of one name', 'id,note,note\na,x,y\n', ['a note="x" note 3="y"']],
];

const cases = [...numbers, ...times, ...more, ...missing, ...names, ...properties];

test.each(cases.map(([name, text, graph, warned = /^/]) => ({ name, text, graph, warned })))(
  '$name',
  async ({ text, graph, warned }) => {
    expect(await graphOf(text)).toEqual(graph);
    expect(await doubtsOf(text)).toMatch(warned);
  },
);

test('a code in the last line of a long table keeps all codes as they are', async () => {
  const rows = Array.from({ length: 1_200 }, (_, nth) => `p${nth},${10_000 + nth}\n`);
  const graph = await graphOf(`id,zip\n${rows.join('')}last,02139\n`);
  expect([graph[0], graph.at(-1)]).toEqual(['p0 zip="10000"', 'last zip="02139"']);
});

test('a value that a declared type cannot take is refused with its line', async () => {
  const kinds = new Map([['followers', 'number'] as const, ['born', 'time'] as const]);
  expect(await graphOf('id;followers\na;1,234\n', { kinds })).toEqual([
    'line 2: "1,234" may have thousands or decimals: write it without the comma',
  ]);
  const table = 'id;followers;born\na;1,234;\nb;12;02/01/2024\nc;1,5;2024-01-02\n';
  expect(await graphOf(table, { kinds })).toEqual([
    'a followers=1.234',
    'line 3: "02/01/2024" is no time that can be read: write it like 2024-12-31T18:30:00Z',
    'c followers=1.5 born="2024-01-02T00:00:00.000Z"',
  ]);
});
