/**
 * Checks that ctx supports every command and flag that is suggested in a message, the web UI or the docs. Suggestions
 * that are complete commands are also run.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startHub } from '../../support/hub-process';
import { removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { connect, newProject, succeeded } from '../../support/projects';
import { runCommand } from '../../support/run-command';

const PLACES = ['README.md', 'docs', 'core', 'cli', 'hub', 'extension', 'agent-plugin', 'deploy', 'package.json'];

/** Matches `ctx` and the rest of the line, up to a character that ends a command in prose or code. */
const PROPOSED = /(?<![\w./-])ctx(?:-hub)? ([a-z][^\n`'"\u201c\u201d|;&()\\]*)/g;

/** Matches a complete command without placeholders, in quotes or backticks. */
const WHOLE = /["`\u201c]ctx ([a-z][^"`\u201d\n<>$\u2026{}|\\]*)["`\u201d]/g;

/**
 * Commands that this test doesn't run, because they are long-running or don't apply to a connected project with a
 * healthy hub.
 */
const ELSEWHERE: readonly (readonly [why: string, commands: RegExp])[] = [
  ['goes on until it is ended', /^(?:mcp|lsp|open|connection listen|hub status --watch)/],
  ['starts, stops or replaces a hub', /^hub (?:start|stop|recover|restore|repair|move|import|stepdown|token)/],
  [
    'names an entry, person, file or node of an example',
    /\d{2}|^reply 1|[A-Z]{2}|ada|lena|mallory|helper|reviewer|shop|billing|jobs\.md|\.csv|\.ts|\/mnt/,
  ],
  ['is for a new project', /^init --one-file-per-type$/],
  ['is run by Git', /^merge-file$/],
  ['needs a terminal', / --edit$/],
  ['is for a cluster', /^hub peer/],
  ['needs the machine of the hub or an invitation', /^connection register$/],
  ['needs a Git repository', /^(?:check --(?:base|staged)|review --diff)/],
  ['needs a mirror', /^hub mirror --(?:now|resume|reread|org$|remove https:)/],
  ['needs a chat', /^hub chat \w+ team$/],
  ['needs a Git host or a CI runner', /^ci\b/],
  ['is prose', /^(?:cannot|can't|won't) /],
  ['ends the connection', /^(?:connection (?:unregister|move)|uninstall)/],
];

function filesIn(place: string): readonly string[] {
  if (!fs.statSync(place).isDirectory()) return [place];
  const names = fs.readdirSync(place, { recursive: true, encoding: 'utf8' });
  return names.map((name) => path.join(place, name)).filter((name) => fs.statSync(name).isFile());
}

describe('suggested commands', () => {
  after(removeTempDirs);

  it('point to the relevant help after a usage error', async () => {
    const home = tempDir();
    const hintAfter = async (...args: string[]): Promise<string | undefined> =>
      /^For usage, run (.*)\.$/m.exec((await runCommand(args, { cwd: home, env: userEnv(home) })).stderr)?.[1];
    assert.equal(await hintAfter('task', 'finish', '1'), 'ctx task --help');
    assert.equal(await hintAfter('publish', '--id'), 'ctx publish --help');
    assert.equal(await hintAfter('hub', 'start', '--prot', '1'), 'ctx hub start --help');
    assert.equal(await hintAfter('lsit'), 'ctx --help');
  });

  it('exist, with their flags', async () => {
    const home = tempDir();
    const { stdout } = succeeded(await runCommand(['completion', 'bash'], { cwd: home, env: userEnv(home) }));
    const known = new Map(
      [...stdout.matchAll(/^ {8}'([^']*)'\) words='([^']*--help[^']*)' ;;$/gm)].map(([, name = '', flags = '']) => [
        name,
        flags.split(' '),
      ]),
    );
    let seen = 0;
    const wrong = PLACES.flatMap(filesIn).flatMap((file) =>
      [...fs.readFileSync(file, 'utf8').matchAll(PROPOSED)].flatMap(([whole, rest = '']) => {
        const words = rest.split(/\s+/);
        let at = 0;
        while (at < words.length && known.has(words.slice(0, at + 1).join(' '))) at++;
        const flags = rest.replace(/ -- .*/, '').match(/(?<=\s)--[a-z][a-z-]*/g) ?? [];
        // Without a subcommand, this is just a sentence about ctx.
        if (at === 0) return [];
        seen++;
        const command = words.slice(0, at).join(' ');
        // A mention such as `ctx add …`, or one with a variable, matches any subcommand of `ctx add`.
        const forms = [...known].filter(
          ([name]) => name === command || (/^(?:…|\$\{)/.test(words[at] ?? '') && name.startsWith(command)),
        );
        const missing = flags.filter((flag) => !forms.some(([, options]) => options.includes(flag)));
        return missing.map((flag) => `${file}: "${whole.trim()}": ctx ${command} has no ${flag}`);
      }),
    );
    assert.ok(seen > 200, `only ${seen} were found`);
    assert.deepEqual(wrong, []);
  });

  it('work in a connected project and on its hub', async () => {
    const hub = await startHub();
    const project = await newProject('shop');
    await connect(project, hub);
    const texts = PLACES.flatMap(filesIn).map((file) => fs.readFileSync(file, 'utf8'));
    const proposed = new Set(
      texts.flatMap((text) => [...text.matchAll(WHOLE)].map(([, command = '']) => command.trim())),
    );
    const here = [...proposed].filter((command) => !ELSEWHERE.some(([, others]) => others.test(command)));
    const failed: string[] = [];
    for (const command of here.toSorted()) {
      const onHub = command.startsWith('hub ') ? ['--data-dir', hub.dataDir] : [];
      const { code, stderr } = await project.ctx([...command.split(' '), ...onHub]);
      // A missing argument is fine: the text only mentioned the command's name.
      if (
        code !== 0 &&
        !/missing required argument|argument missing|needs a title|: Specify |An invitation is required|^Usage:/.test(
          stderr,
        )
      )
        failed.push(`ctx ${command}: ${code}: ${stderr}`);
    }
    await hub.stop();
    assert.ok(here.length > 20, `only ${here.length} were found`);
    assert.deepEqual(failed, []);
  });
});
