/**
 * For every supported file format, ctx can add its settings to another program's configuration file and later remove
 * them without a trace.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parse as parseJson } from 'jsonc-parser';
import { parse as parseToml } from 'smol-toml';
import { type ConfigValue, type ConfigEdit, ANY_ELEMENT } from '../../../../../core/client/agent-files/config-edit';
import { instructionEdit } from '../../../../../core/client/agent-files/instruction-block';
import { createJsonEdit } from '../../../../../core/client/agent-files/json-edit';
import { createTomlEdit } from '../../../../../core/client/agent-files/toml-edit';

const SERVER = { command: 'ctx', args: ['mcp'] };
const HOOK = { type: 'command', command: 'ctx agent --hook' };
const server = createJsonEdit({ values: [{ path: ['mcpServers', 'ctx'], value: SERVER }] });
const hookOf = (event: string, command = HOOK.command): ConfigValue => ({
  path: ['hooks', event, ANY_ELEMENT, 'hooks', ANY_ELEMENT],
  value: { ...HOOK, command },
});
const hook = createJsonEdit({ values: [hookOf('SessionStart')] });
const serverAndHooks = createJsonEdit({
  values: [{ path: ['mcpServers', 'ctx'], value: SERVER }, hookOf('SessionStart'), hookOf('BeforeAgent')],
});
const framed = createJsonEdit({
  requiredFields: { version: 1 },
  values: [{ path: ['hooks', 'start', ANY_ELEMENT], value: HOOK }],
});
const approvals = createJsonEdit({
  values: ['a', 'b'].map((value) => ({ path: ['permissions', 'allow', ANY_ELEMENT], value })),
});
const toml = createTomlEdit({ values: [{ path: ['mcp_servers', 'ctx'], value: SERVER }] });
const tomlWithSetting = createTomlEdit({
  values: [{ path: ['mcp_servers', 'ctx'], value: SERVER }],
  setting: 'wait = 1 # Ours',
});

/**
 * Adds the text twice, then removes it.
 * @returns the file content before the removal
 */
function roundTrip(edit: ConfigEdit, text: string | undefined): string {
  const put = edit.insert(text) ?? '';
  assert.notEqual(put, text);
  assert.equal(edit.insert(put), put, 'twice is once');
  assert.equal(edit.remove(put), text, put);
  if (text !== undefined) assert.equal(edit.remove(text), text, 'nothing to take out');
  return put;
}

/** Generates JSON with arbitrary whitespace, line endings and comments between tokens. */
function written(value: fc.Arbitrary<unknown>): fc.Arbitrary<string> {
  const blanks = ['', '', ' ', '\n', '\r\n', '\n  ', '\n\t', ' // "c",\n', '/* a, b */', '/*\n{*/', ' /* x */\r\n'];
  const between = fc.array(fc.constantFrom(...blanks), { minLength: 40, maxLength: 40 });
  return fc.tuple(value, between).map(([json, gaps]) => {
    const tokens = JSON.stringify(json).match(/"(?:[^"\\]|\\.)*"|[{}[\]:,]|[^{}[\]:,"]+/g) ?? [];
    const gap = (at: number): string => gaps[at % gaps.length] ?? '';
    return gap(0) + tokens.map((token, at) => token + gap(at + 1)).join('');
  });
}

const OTHER = fc.constantFrom<unknown>(1, 'a, {b}', {}, [], { url: 'https://example.com//x' }, [{ hooks: [] }]);
const others = (...known: readonly string[]): fc.Arbitrary<Record<string, unknown>> =>
  fc.dictionary(fc.constantFrom('$schema', 'theme', 'x', ...known), OTHER, { maxKeys: 3 });
const maybe = (name: string, value: fc.Arbitrary<unknown>): fc.Arbitrary<Record<string, unknown>> =>
  fc.oneof(
    others(),
    fc.tuple(others(), value, others()).map(([a, own, b]) => ({ ...a, [name]: own, ...b })),
  );

describe('a value added to a JSON file', () => {
  const cases = [
    { title: 'a server', edit: server, json: maybe('mcpServers', others()), ours: { mcpServers: { ctx: SERVER } } },
    {
      title: 'a hook',
      edit: hook,
      json: maybe('hooks', maybe('SessionStart', fc.array(OTHER, { maxLength: 2 }))),
      ours: { hooks: { SessionStart: [{ hooks: [HOOK] }] } },
    },
    {
      title: 'a server with two hooks',
      edit: serverAndHooks,
      json: maybe('hooks', maybe('BeforeAgent', fc.array(OTHER, { maxLength: 2 }))),
      ours: {
        mcpServers: { ctx: SERVER },
        hooks: { SessionStart: [{ hooks: [HOOK] }], BeforeAgent: [{ hooks: [HOOK] }] },
      },
    },
    {
      title: 'a list of approvals',
      edit: approvals,
      json: maybe('permissions', maybe('allow', fc.array(OTHER, { minLength: 1, maxLength: 2 }))),
      ours: { permissions: { allow: ['a', 'b'] } },
    },
    {
      title: 'a hook in a file with a version',
      edit: framed,
      json: maybe('hooks', maybe('start', fc.array(OTHER, { maxLength: 2 }))),
      ours: { version: 1, hooks: { start: [HOOK] } },
    },
  ];
  for (const { title, edit, json, ours } of cases) {
    it(`${title} is removed without a trace, regardless of formatting`, async () => {
      await fc.assert(
        fc.property(written(json), (text) => {
          const put = roundTrip(edit, text);
          const before = parseJson(text) as object;
          const after = parseJson(put) as object;
          assert.notDeepEqual(after, before);
          // The existing content is unchanged and in the same order.
          const left = JSON.stringify(parseJson(edit.remove(put) ?? ''));
          assert.equal(left, JSON.stringify(before));
        }),
        { numRuns: 300 },
      );
    });

    it(`${title} creates a well-formatted file if needed, and deletes it on removal`, () => {
      const made = roundTrip(edit, undefined);
      assert.deepEqual(JSON.parse(made), ours);
      assert.match(made, /^\{\n {2}"/);
      assert.equal(edit.remove(made.replaceAll('\n', '\r\n')), undefined, 'as git checks it out on Windows');
    });
  }
});

describe('a value that a previous version added to a JSON file', () => {
  const now = hookOf('SessionStart', 'ctx agent --hook 2>/dev/null || true');
  const edit = createJsonEdit({ values: [{ ...now, legacyValues: [HOOK] }, hookOf('Prompt')] });

  it('can be updated, and is removed without a trace either way', async () => {
    const files = fc.option(written(maybe('hooks', maybe('SessionStart', fc.array(OTHER, { maxLength: 2 })))));
    await fc.assert(
      fc.property(files, (file) => {
        const text = file ?? undefined;
        const old = hook.insert(text) ?? '';
        assert.equal(edit.remove(old), text);
        const updated = edit.insert(old) ?? '';
        assert.equal(updated.split('ctx agent --hook').length, 3, updated);
        assert.match(updated, /--hook 2>/);
        assert.equal(edit.remove(updated), text);
      }),
    );
  });
});

describe('a JSON file for an agent that accepts no comments', () => {
  const strict = createJsonEdit({ format: 'strict', values: [{ path: ['mcpServers', 'ctx'], value: SERVER }] });

  it('is left unchanged if it has comments or a trailing comma, and the position is reported', () => {
    for (const text of ['{\n  // Ours\n}', '{ "a": 1, }', '{ "a": [1, ] }', '{} /* */']) {
      assert.throws(() => strict.insert(text), /ignore the whole file.*line \d, column \d/);
      assert.equal(strict.remove(text), text);
    }
  });

  it('remains strict JSON', async () => {
    const strictly = maybe('mcpServers', others()).map((json) => JSON.stringify(json, null, 2));
    await fc.assert(fc.property(strictly, (text) => void JSON.parse(roundTrip(strict, text))));
    roundTrip(strict, '');
  });
});

describe('a table added to a TOML file', () => {
  const parts = fc.constantFrom(
    'model = "x" # comment',
    '',
    '# [mcp_servers.ctx] is a comment',
    'notify = ["a",\n  "[b]"]',
    'text = """\n[mcp_servers.ctx]\n"""',
  );
  const tables = fc.constantFrom(
    '[mcp_servers.other]\ncommand = "x"',
    '[mcp_servers]',
    '[[hooks]]\n  [hooks.inner]\n\ta = 1979-05-27',
    '["mcp_servers".\'third\'.env]\nA = "1"',
    'mcp_servers.fourth.command = "y"',
  );

  it('is removed without a trace, regardless of formatting', async () => {
    const isToml = (text: string): boolean => {
      try {
        parseToml(text);
        return true;
      } catch {
        return false;
      }
    };
    const lines = fc.tuple(fc.uniqueArray(parts), fc.uniqueArray(tables)).map(([a, b]) => [...a, ...b].join('\n'));
    await fc.assert(
      fc.property(lines, fc.constantFrom('\n', '\r\n'), fc.constantFrom('', '\n', '\n\n'), (text, eol, end) => {
        const whole = (text + end).replaceAll('\n', eol);
        fc.pre(isToml(whole));
        const put = roundTrip(toml, whole);
        assert.ok(put.startsWith(whole));
        const directive = `#:schema codex.json${eol}`;
        const withSetting = roundTrip(tomlWithSetting, directive + whole);
        assert.ok(withSetting.startsWith(directive));
        assert.equal(parseToml(withSetting)['wait'], 1);
        roundTrip(tomlWithSetting, whole);
        const { mcp_servers: servers } = parseToml(put) as { mcp_servers: { ctx: object } };
        assert.deepEqual({ ...servers.ctx }, SERVER);
      }),
    );
    for (const edit of [toml, tomlWithSetting]) roundTrip(edit, undefined);
  });
});

describe("a list in our table of a TOML file, such as Codex's env_vars", () => {
  const edit = createTomlEdit({
    values: [{ path: ['mcp_servers', 'ctx'], value: { ...SERVER, env_vars: ['A', 'B'] } }],
  });
  const listEdit = (text: string): string => edit.insert(text) ?? '';
  const TABLE = '[mcp_servers.ctx]\ncommand = "ctx"\nargs = ["mcp"]';
  const OTHER = '[mcp_servers.other]\nargs = []\nenv_vars = ["C"]\n';

  for (const [table, expected] of [
    [TABLE, ['A', 'B']],
    [`${TABLE} # Ours\n\n[mcp_servers.ctx.env]\nA = "1"\n`, ['A', 'B']],
    ['[ "mcp_servers".ctx ]\nargs = [\n  "mcp",\n]\ncommand = "ctx"\n', ['A', 'B']],
    [`${TABLE}\nenv_vars = []\n`, ['A', 'B']],
    [`${TABLE}\nenv_vars = ["B", "MINE"]\n`, ['A', 'B', 'MINE']],
    [`${TABLE}\nenv_vars = [ # Mine\n  'MINE',\n]\n`, ['A', 'B', 'MINE']],
  ] as const) {
    it(`is completed in ${JSON.stringify(table)}, and restored if the server stays`, () => {
      for (const eol of ['\n', '\r\n']) {
        const text = `${OTHER}\n${table}`.replaceAll('\n', eol);
        const completed = listEdit(text);
        const servers = parseToml(completed)['mcp_servers'] as Record<string, { env_vars: string[] }>;
        assert.deepEqual([servers['ctx']?.env_vars, servers['other']?.env_vars], [expected, ['C']]);
        assert.equal(listEdit(completed), completed);
        assert.deepEqual([edit.isOutdated?.(text), edit.isOutdated?.(completed)], [true, false]);
        assert.equal(createTomlEdit({ values: [] }).remove(completed), text);
        assert.equal(edit.remove(completed)?.trimEnd(), OTHER.replaceAll('\n', eol).trimEnd());
      }
    });
  }

  it('is removed without a trace, along with a table that was written without it', () => {
    for (const text of [undefined, 'model = "x"', OTHER]) {
      roundTrip(edit, text);
      assert.equal(edit.remove(listEdit(toml.insert(text) ?? '')), text);
    }
  });

  it('stays in a server whose command the user has changed', () => {
    const text = listEdit('').replace('"ctx"', '"/opt/ctx"');
    assert.equal(edit.remove(text), text);
  });

  it("is reported if ctx can't complete it", () => {
    const text = '[mcp_servers]\nctx = { command = "ctx", args = ["mcp"] }\n';
    assert.equal(listEdit(text), text);
    assert.equal(edit.getWarning?.(text), 'add "A", "B" to "mcp_servers.ctx.env_vars"');
  });
});

describe('the ctx block in agent instructions', () => {
  const POINTER = /<!-- ctx:agent begin -->\r?\n[\s\S]*search_team_knowledge[\s\S]*\r?\n<!-- ctx:agent end -->/;

  it('is removed without a trace from any text', async () => {
    const lines = fc.array(fc.constantFrom('', 'text', '# Head', '<!-- x -->', 'old\r', '```'), { maxLength: 6 });
    await fc.assert(
      fc.property(lines, fc.constantFrom('\n', '\r\n'), fc.boolean(), (words, eol, ended) => {
        const text = words.join(eol) + (ended ? eol : '');
        const put = roundTrip(instructionEdit, text);
        assert.match(put, POINTER);
        assert.ok(put.startsWith(text));
      }),
    );
    roundTrip(instructionEdit, undefined);
  });

  it('preserves the text after it, and replaces older wording in place', () => {
    const old = 'Before\n\n<!-- ctx:agent begin -->\nolder words\n<!-- ctx:agent end -->\nAfter\n';
    const put = instructionEdit.insert(old) ?? '';
    assert.match(put, POINTER);
    assert.ok(put.startsWith('Before\n\n<!--') && put.endsWith('-->\nAfter\n') && !put.includes('older words'));
    assert.equal(instructionEdit.remove(put), 'Before\nAfter\n');
  });

  const BEGIN = '<!-- ctx:agent begin -->\n';
  const END = '<!-- ctx:agent end -->\n';
  for (const text of [`${BEGIN}mine\n`, `${BEGIN}${END}mine\n${END}`, `${END}mine\n${BEGIN}`]) {
    it(`is reported instead of repaired if a manual edit broke it: ${JSON.stringify(text)}`, () => {
      assert.throws(() => instructionEdit.insert(text), /malformed/);
      assert.throws(() => instructionEdit.remove(text), /malformed/);
    });
  }
});
