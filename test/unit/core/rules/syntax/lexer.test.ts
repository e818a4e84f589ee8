import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { LANGUAGES } from '../../../../../core/rules/syntax/languages';
import { findCommentsAndStrings, getLanguageName } from '../../../../../core/rules/syntax/lexer';

/** In these samples, the words `CODE`, `NOTE` and `TEXT` must be in code, a comment and a string. */
const SAMPLES: Record<string, string[]> = {
  'a.c': [`CODE("TEXT \\" // TEXT", '"'); /* NOTE " */ CODE // NOTE`, `#error don't\nCODE`],
  'a.cpp': [`R"x(TEXT )" TEXT)x" CODE R"(TEXT)" CODE 1'000'000 CODE`],
  'a.cs': ['@"TEXT \\" CODE $"TEXT {{ TEXT {CODE("TEXT")} TEXT" CODE """\nTEXT " TEXT\n""" CODE @"TEXT "" TEXT" CODE'],
  'a.css': ['CODE { a: url(//CODE/*); b: "TEXT" } /* NOTE */'],
  'a.dart': [`r'TEXT $TEXT \\' CODE 'TEXT $CODE \${CODE} TEXT' /* /* NOTE */ NOTE */ CODE`],
  'a.go': ['CODE(`TEXT \\` + CODE, \'"\', "TEXT") // NOTE "\nCODE'],
  'a.gradle': [`'''TEXT\nTEXT''' CODE "TEXT \${CODE}"`],
  'a.java': ['"""\nTEXT " TEXT\n""" CODE \'\\\'\' CODE /** NOTE */'],
  'a.kt': ['"TEXT ${CODE("TEXT")} $CODE" fun `it doesn\'t "CODE`() """TEXT\\"""" CODE'],
  'a.lua': ['--[==[ NOTE ]] NOTE ]==] CODE [[TEXT\nTEXT]] CODE -- NOTE'],
  'a.md': [
    "CODE don't `TEXT` CODE\n````js\nTEXT\n```\nTEXT\n````\nCODE <!-- NOTE --> CODE",
    '- a\n  ~~~\n  TEXT\n  ~~~\nCODE',
  ],
  'a.php': [
    `<p>don't CODE</p><?php #[CODE] # NOTE\n"TEXT {$CODE['TEXT']}" <<<EOT\n TEXT $CODE\n EOT; CODE // NOTE ?> CODE'`,
  ],
  'a.py': [`f"TEXT {CODE['TEXT']:#x} {{TEXT}}" CODE r'TEXT\\'' CODE """\nTEXT # TEXT\n""" # NOTE '\nCODE`],
  'a.rb': [
    `"TEXT #{CODE} TEXT" %w[TEXT [TEXT] TEXT] CODE(<<~SQL, CODE) # NOTE\n  TEXT'\nSQL\nCODE / CODE =~ /TEXT'/ CODE`,
  ],
  'a.rs': [`fn f<'a>(CODE: &'a str) { r#"TEXT " TEXT"# CODE '"' CODE /* /* NOTE */ NOTE */ "TEXT\nTEXT" CODE`],
  'a.scala': ['s"TEXT $CODE ${CODE}" "TEXT $TEXT" CODE'],
  'a.sh': [
    `CODE $# \${#CODE} CODE#CODE "TEXT $(CODE "TEXT") $CODE" 'TEXT\\' CODE \\' CODE # NOTE`,
    `cat <<EOF | CODE\nTEXT' $CODE # TEXT\nEOF\nCODE <<'X'\n$TEXT\nX\nCODE $((1 << CODE))\nCODE "TEXT"`,
  ],
  'a.sql': [`CODE 'TEXT '' TEXT\\' CODE "CODE'" E'TEXT\\' TEXT' -- NOTE\nCODE $$ CODE $$`],
  'a.swift': ['"TEXT \\(CODE("TEXT")) TEXT" #"TEXT " TEXT"# CODE'],
  'a.tf': ['CODE = "TEXT ${CODE("TEXT")} $${TEXT}" # NOTE\na = <<-EOT\n TEXT ${CODE}\n EOT\nCODE'],
  'a.toml': [`CODE = 'TEXT\\' # NOTE\nCODE = """\nTEXT # TEXT\n"""`],
  'a.ts': [
    '`TEXT ${CODE(`TEXT ${{ a: CODE }}`)} TEXT` CODE // NOTE',
    'CODE = /TEXT["/]TEXT/g; CODE / CODE / CODE; a! / CODE / 2; const b = <T>CODE; "TEXT"',
  ],
  'a.tsx': [
    `return <p a="TEXT" b={CODE} /* NOTE */>Don't CODE src/* http://CODE {/* NOTE */ 'TEXT'}<br /></p>; "TEXT" // NOTE`,
    `const f = <T,>(a: T) => 'TEXT'; a < CODE; const g = <List<Map<A, B>> a="TEXT" />; 'TEXT'`,
  ],
  'a.vue': [`<p>Don't CODE</p><!-- NOTE --><script lang="ts">CODE('TEXT') // NOTE\n</script> CODE's`],
  'a.yml': [
    `CODE: don't CODE#CODE # NOTE\nb: ['TEXT', "TEXT # TEXT"]\nsteps:\n  - run: |\n      'CODE # CODE\n    c: 'TEXT '' TEXT'`,
  ],
  Dockerfile: ['# NOTE\nRUN CODE "TEXT" #CODE'],
};

/** Each of these could make a lexer take code for a comment or a string. */
const MISLEADING_SAMPLES: Record<string, string[]> = {
  'a.sql': [
    ...[
      `('a\\'s')`,
      `("a\\"'s")`,
      `("one\na's")`,
      `('C:\\')`,
      `# it 's`,
      `[O'Brien]`,
      `q'[a's]'`,
      `nq'!a's!'`,
      `$$ 'a $$`,
      `$x$ /* 'a $x$`,
      `/* /* a */ 'a */`,
      `/* /* a */`,
      `${"'".repeat(3)}a 'b${"'".repeat(3)}`,
      `// 'a`,
      `{# 'a #}`,
      `COPY a FROM stdin;\n'a\n\\.`,
      `\\echo 'a`,
    ].map((text) => `${text}\nCODE; -- a\n${text}\n`),
    `/*!50001 CODE */ /* NOTE */ 'TEXT {{ CODE }}' 5--1 CODE`,
    `('TEXT\\'s'); -- NOTE\nCODE 'TEXT'`,
    `a #>> 'TEXT', ARRAY['TEXT'] INTO #temp 'TEXT' $$ CODE 'TEXT' -- NOTE\n$$`,
  ],
  'a.php': [
    `@extends('a')\nYou 'a\n{!! CODE !!} http://CODE #CODE\n'a <?= 'TEXT' ?> 'CODE'`,
    `<?xml a="CODE"?>'CODE'`,
    "<?php `'a`; CODE; `'a`; // NOTE",
  ],
  'a.html': [
    '<!-- NOTE <?php\nCODE\n?> NOTE --><script>`TEXT {%\nCODE %}`</script>',
    `<!-- NOTE {{ CODE }} <?php CODE ?> --><script>'TEXT {% CODE %} <%= CODE %>' // NOTE </script> CODE`,
    `<a b="<!--">CODE<!-- NOTE --><!-->CODE<!--[if IE]>CODE<![endif]-->`,
    `<script type="text/template">'CODE' http://CODE</script><script type="module">'TEXT'</SCRIPT >'CODE'<script></script>`,
  ],
  'a.xml': ['<![CDATA[ <!-- ]]> CODE <!-- NOTE -->', '<!-- NOTE <%= CODE %> -->'],
  'a.js': [
    'if (a) /[/*`]/.test(b); CODE; `TEXT` /* NOTE */',
    `a + /'/.source; CODE('TEXT')`,
    'a\n  / CODE / 2',
    `export default <p>'CODE' http://CODE</p>`,
  ],
  'a.groovy': [`a =~ /'/; CODE('TEXT')`],
  'a.scss': ['a: "TEXT #{CODE}"'],
  'a.sh': [`cat <<!\nit's\n!\nCODE\ncat <<!\nit's\n!\n`, `cat <<!\n"\n!\nCODE "a"\nCODE`],
  'a.yml': ['a: "TEXT ${{ CODE }} TEXT" # NOTE {{ NOTE }}'],
  Dockerfile: ['RUN a "TEXT $(CODE)"'],
  Makefile: [`a = 'TEXT $(CODE)' "TEXT $$(CODE)"`],
};

const EXPECTED = { CODE: 'code', NOTE: 'comment', TEXT: 'string' };

function assertKinds(path: string, text: string): void {
  const spans = findCommentsAndStrings(path, text);
  assert.ok(spans !== undefined);
  for (const { 0: word, index } of text.matchAll(/CODE|NOTE|TEXT/g)) {
    const kind: string = spans.find(({ start, end }) => start <= index && index < end)?.kind ?? 'code';
    assert.equal(kind, EXPECTED[word as keyof typeof EXPECTED], `after ${JSON.stringify(text.slice(0, index))}`);
  }
}

const DELIMITERS = [
  ...`" ' \` """ ''' /* */ // # \\ { } ( ) [ ] \${ $( #{ < > /> </ <a <<A <<~A <<<A A r#" "# R"( [[ ]] -- / = : - | % %w( f" $"`.split(
    ' ',
  ),
  ...['```', '<!--', '<script>', '?>', '\n', '\r\n', ' ', '\t', '😀'],
];

describe('the lexer', () => {
  for (const [path, samples] of Object.entries(SAMPLES)) {
    it(`tells code, comments and strings apart in ${getLanguageName(path) ?? path}`, () => {
      for (const sample of samples) {
        assertKinds(path, sample);
        assertKinds(`src.d/${path.toUpperCase()}`, sample.replaceAll('\n', '\r\n'));
      }
    });
  }

  for (const [path, samples] of Object.entries(MISLEADING_SAMPLES)) {
    it(`hides no code in misleading ${getLanguageName(path) ?? path}`, () => {
      for (const sample of samples) assertKinds(path, sample);
    });
  }

  it('reports an unknown language', () => {
    for (const path of ['a.zig', 'README', 'go', 'a.go/b'])
      assert.equal(findCommentsAndStrings(path, '// a'), undefined);
  });

  it('never lets an unclosed delimiter hide the rest of a file', () => {
    assertKinds('a.ts', '// NOTE\n/* CODE\nCODE');
    assertKinds('a.ts', '"CODE\nCODE "TEXT"');
    assertKinds('a.py', '"TEXT" """ CODE\nCODE');
    assertKinds('a.sh', 'cat <<EOF\nCODE');
  });

  it('returns ordered spans within the text for any input', async () => {
    const texts = fc.array(fc.constantFrom(...DELIMITERS), { maxLength: 60, size: 'max' });
    await fc.assert(
      fc.property(texts, (pieces) => {
        const text = pieces.join('');
        for (const { files } of LANGUAGES) {
          let offset = 0;
          for (const { start, end } of findCommentsAndStrings(files.split(' ')[0] ?? '', text) ?? assert.fail(files)) {
            assert.ok(offset <= start && start < end && end <= text.length, files);
            offset = end;
          }
        }
      }),
      { numRuns: 1_000 },
    );
  });
});
