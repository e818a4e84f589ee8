/**
 * Runs the data-driven test cases of etcd-io/raft (Apache-2.0) against our implementation. They aren't in this
 * repository. Set `RAFT_TESTDATA` to a checkout of the commit that the `conformance` job in ci.yml pins.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { noteFigures } from '../../../support/reliability';
import { configurationRunner } from './configuration-cases';
import { meaning, parseCases, type Case } from './data-driven';
import { InteractionCluster, outOfScope } from './interaction-cases';
import { runQuorumCase } from './quorum-cases';

const folder = path.resolve(process.env['RAFT_TESTDATA'] ?? path.join('..', 'shared', 'raft-conformance'));

function runnerFor(kind: string): (one: Case) => string[] {
  if (kind === 'quorum') return runQuorumCase;
  if (kind === 'confchange') return configurationRunner();
  const cluster = new InteractionCluster();
  return (one) => cluster.run(one);
}

const KINDS = ['quorum', 'confchange', 'interaction'] as const;

/** A checkout has the interaction cases in `testdata`. A folder that has only the cases may name it after the kind. */
const folderOf = (kind: string): string =>
  path.join(folder, kind === 'interaction' && !fs.existsSync(path.join(folder, kind)) ? 'testdata' : kind);

/** Lists all files in a directory, recursively. */
function filesOf(kind: string): string[] {
  const under = folderOf(kind);
  if (!fs.existsSync(under)) return [];
  return fs
    .readdirSync(under, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.txt'))
    .sort();
}

function declare(kind: string, file: string): void {
  const cases = parseCases(fs.readFileSync(path.join(folderOf(kind), file), 'utf8'));
  describe(`${kind}/${file}`, () => {
    const run = runnerFor(kind);
    for (const one of cases) {
      const missing = outOfScope(one);
      if (missing !== undefined) {
        // Later cases build on this one.
        it.skip(`from line ${one.line} on (out of scope: ${missing})`);
        return;
      }
      const title = `line ${one.line}: ${[one.command.name, ...one.command.args.map(({ key }) => key)].join(' ')}`;
      it(title, () => assert.deepEqual(meaning(run(one).join('\n').split('\n')), meaning(one.expected)));
    }
  });
}

describe('raft conformance', () => {
  let passed = 0;
  afterEach(function () {
    if (this.currentTest?.state === 'passed') passed++;
  });
  after(() => {
    if (found.length > 0) noteFigures('conformance', { files: found.length, cases_passed: passed });
  });

  const found = KINDS.flatMap((kind) => filesOf(kind).map((file): [string, string] => [kind, file]));
  if (found.length === 0) it.skip(`NOT RUN: no cases in ${folder}; set RAFT_TESTDATA to a checkout of etcd-io/raft`);
  for (const [kind, file] of found) declare(kind, file);
});
