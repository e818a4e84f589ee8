/** Checks the tables in the protocol reference against the source code. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ERROR_CODE_INFO, LOCAL_CODES, WIRE_CODES } from '../../core/base/errors';
import * as limits from '../../core/base/limits';
import { getExportPath } from '../../core/client/cache/markdown-export';
import { projectPaths } from '../../core/client/project/project-directory';
import { buildHubFolder } from '../../core/client/state/hub-folder';
import { CONSENT_COMMANDS } from '../../core/client/state/query-consent';
import { CACHE_SCHEMA } from '../../core/machine/cache-db/schema';
import { ENTRY_TYPES } from '../../core/model/entry/entry';
import { requestSchemas } from '../../core/model/protocol/requests';
import { dataFiles } from '../../hub/data-dir/data-directory';
import { createControlActions, type ControlDeps } from '../../hub/runtime/control-actions';
import { COMMAND_VERSION } from '../../hub/state/commands';
import { readProtocolReference } from '../support/doc-pages';

const protocol = readProtocolReference();

/** Returns the text below a heading, up to the next heading of the same or a higher level. */
function section(heading: string): string {
  const start = protocol.indexOf(`${heading}\n`);
  assert.ok(start >= 0, `The protocol reference has no "${heading}"`);
  const rank = heading.indexOf(' ');
  const end = protocol.slice(start + heading.length).search(new RegExp(`^#{1,${rank}} `, 'm'));
  return end === -1 ? protocol.slice(start) : protocol.slice(start, start + heading.length + end);
}

/** Returns every code span in the first column of the text's tables. */
function named(text: string): string[] {
  return [...text.matchAll(/^\| *(`[^|]*`) *\|/gm)].flatMap((row) =>
    [...(row[1] ?? '').matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? ''),
  );
}

function sourcesOf(...folders: string[]): string[] {
  return folders.flatMap((folder) =>
    fs
      .readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((name) => fs.readFileSync(path.join(folder, name), 'utf8')),
  );
}

describe('docs/internals/test-coverage.md', () => {
  it('gives the current command version', () => {
    assert.match(section('## Versions'), new RegExp(String.raw`Hub commands.*\| ${COMMAND_VERSION} +\|`));
  });

  it('maps every requirement to a test that has its ID', () => {
    const rows = [
      ...fs.readFileSync('docs/internals/test-coverage.md', 'utf8').matchAll(/^\| (T\d\d) .*`(test\/\S+)`/gm),
    ];
    const listed = rows.map(([, number]) => number);
    for (const [, number = '', file = ''] of rows) {
      assert.match(
        fs.readFileSync(file, 'utf8'),
        new RegExp(`(?:it|describe|on(?:Each)?Layout)\\(\\s*['"\`][^'"\`]*\\b${number}\\b`),
        `${file} does not test ${number}`,
      );
    }
    const numbers = Array.from({ length: 27 }, (_, at) => `T${String(at + 1).padStart(2, '0')}`);
    assert.deepEqual(listed, numbers);
  });
});

describe('the protocol reference', () => {
  it('lists exactly the wire codes, with their close, HTTP and exit codes', () => {
    const rows = [
      ...protocol.matchAll(/^\|\s*`([a-z_]+)`\s*\|\s*(\d{4})\s*\|\s*(\d{3})\s*\|\s*(\d+)\s*\|\s*(yes|no)\s*\|/gm),
    ].map(([, code, close, http, exit, retry]) => ({ code, close, http, exit, retry }));
    const facts = WIRE_CODES.map((code) => {
      const { close, http, exit, retry } = ERROR_CODE_INFO[code];
      return { code, close: String(close), http: String(http), exit: String(exit), retry: retry ? 'yes' : 'no' };
    });
    assert.deepEqual(rows, facts);
  });

  it('lists every local error code with its exit code', () => {
    const said = section('### Errors').split('raised locally')[1] ?? '';
    for (const code of LOCAL_CODES) {
      const exit = new RegExp(`\`${code}\` +\\| (\\d+)`).exec(said)?.[1];
      assert.equal(exit, String(ERROR_CODE_INFO[code].exit), code);
    }
  });

  it('states the wire protocol limits', () => {
    const said = section('### Limits');
    const mib = (bytes: number): string => `${bytes / 1024 / 1024} MiB`;
    assert.match(said, new RegExp(`content +\\| ${mib(limits.MAX_CONTENT_BYTES)}`));
    assert.match(said, new RegExp(`frame +\\| ${mib(limits.MAX_FRAME_BYTES)}`));
    assert.match(said, new RegExp(`Batch +\\| ${limits.MAX_BATCH_ENTRIES} entries`));
    assert.match(said, new RegExp(`ID +\\| ${limits.MAX_ID_LENGTH} characters`));
    assert.match(said, new RegExp(`timeout +\\| ${limits.REQUEST_TIMEOUT_MS / 1_000} s`));
    assert.match(
      section('### Liveness'),
      new RegExp(`every ${limits.HEARTBEAT_INTERVAL_MS / 1_000} s[^]*for ${limits.HEARTBEAT_TIMEOUT_MS / 1_000} s`),
    );
  });

  it('lists every project file', () => {
    const said = section('## Project directory');
    const project = projectPaths(process.cwd());
    const folder = buildHubFolder(project, {}, Buffer.alloc(32), project.root);
    const { connection, outbox, rejected, ledger, quarantineDir } = folder;
    const sealed = [connection, outbox, rejected, ledger].map(({ file }) => file);
    const others = [quarantineDir, folder.outboxLock, folder.sendLock, project.filesLock];
    for (const file of [...Object.values(project.files), ...sealed, ...others]) {
      const name = path.basename(file);
      assert.ok(said.includes(name), name);
    }
    for (const file of ENTRY_TYPES.map((type) => getExportPath(project, type))) {
      const { name, ext } = path.parse(file);
      assert.match(said, new RegExp(`\\{[a-z,]*${name}[a-z,]*\\}\\.\\{[a-z,]*${ext.slice(1)}`));
    }
  });

  it("lists exactly the contents of the user's folder", () => {
    const documented = named(section("## The user's folder")).map((name) => name.split('/')[0]);
    const used = sourcesOf('core', 'cli', 'hub', 'extension').flatMap(
      (code) =>
        code.match(/(?<=(?:ctxHome\([\w.]+, |getHookStateFile\(|new UserFile<.*>\(|CONVERSATIONS_DIR = )')[^']+/g) ??
        [],
    );
    assert.deepEqual(new Set(documented), new Set([...used, ...Object.keys(CONSENT_COMMANDS)]));
  });

  it('lists every local cache table', () => {
    const documented = named(section('### Local cache'));
    const tables =
      CACHE_SCHEMA.statements.match(/(?<=create (?:virtual )?table (?:if not exists )?)(?!if )\w+/g) ??
      assert.fail('no tables');
    for (const table of tables) assert.ok(documented.includes(table), table);
  });

  it('lists every file in a data directory', () => {
    const names = named(section('## Data directory'));
    const { folder, ...files } = dataFiles('/d');
    assert.equal(folder, '/d');
    for (const file of Object.values<string>(files)) assert.ok(names.includes(path.basename(file)), file);
  });

  it('lists exactly the control actions', () => {
    const rows = section('### Control actions').match(/^\|.*/gm) ?? [];
    const said = [...rows.join('\n').matchAll(/`([a-z_]+)`/g)].map((match) => match[1]);
    // Only the action names are read, so no hub is needed.
    assert.deepEqual(said.sort(), [...createControlActions({} as ControlDeps).keys()].sort());
  });

  it('says who sends each request', () => {
    const rows = section('### Requests').match(/^\|[^|]*/gm) ?? [];
    const documented = rows.join('\n').match(/(?<=`)\w+(?=`)/g) ?? [];
    assert.deepEqual(documented.sort(), requestSchemas.map(({ shape }) => shape.kind.value).sort());
  });

  it('lists exactly the kinds of --json output', () => {
    const kinds = sourcesOf('cli', 'hub').flatMap((code) =>
      [
        ...code.matchAll(
          /\b(?:formatJsonOutput\(|(?:printResult|answer)\((?:\s*\w+,\s*(?:context\.)?io,)?)\s*'([^']+)'/g,
        ),
      ].map((match) => match[1] ?? ''),
    );
    const [prose = '', table = ''] = section('## Command output').split('| Kind');
    const namesakes = prose.split("their command's name:")[1]?.replaceAll(/\(.*?\)/g, '') ?? '';
    const documented = [...named(table), ...(namesakes.match(/(?<=`)\w+(?=`)/g) ?? [])];
    assert.deepEqual(documented.sort(), [...new Set(kinds)].sort());
  });
});
