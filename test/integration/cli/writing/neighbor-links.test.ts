/** Tests that a link from an entry's file to its neighbor still leads there after the entry is shared. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { loadPathTargets } from '../../../../core/client/catalog/local-paths';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { useDraftTeam } from '../../../support/draft-team';
import type { CliProject } from '../../../support/projects';
import { json, output } from '../../../support/two-clones';

describe("a link to an entry's neighbor (needs Git)", () => {
  const team = useDraftTeam();

  it('leads there for its author, and for a reader in another repository', async () => {
    const { ada } = await team.setUp();
    const folder = ada.file('entries/decisions/orders');
    const origin = team.project;
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(path.join(folder, 'queue.md'), '## [2025-03-03] Queue orders\n\nOrders were lost.\n');
    fs.writeFileSync(
      path.join(folder, 'ftp.md'),
      '## [2025-03-04] Export over FTP\n\nIt builds on [this](queue.md).\n',
    );
    const follow = async (reader: CliProject, project: string, entryFile?: string): Promise<string[]> => {
      const { entries } = await json<{ entries: { id: string; content: string }[] }>(reader, 'search', 'FTP');
      const { id = '', content = '' } = entries[0] ?? {};
      const pathReader = { paths: projectPaths(reader.dir), project, env: reader.env };
      const targets = await loadPathTargets(pathReader, { origin, id, content }, entryFile);
      return [...targets.values()].map((target) => target.path);
    };
    const expected = ['.context/entries/decisions/orders/queue.md'];
    assert.deepEqual(await follow(ada, origin, path.join(folder, 'ftp.md')), expected);
    await output(ada, 'share', '--type', 'decision');
    await output(team.reader, 'sync');
    assert.deepEqual(await follow(team.reader, 'web'), expected);
  });
});
