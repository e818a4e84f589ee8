/** Finding decision records in a list of files. */
import assert from 'node:assert/strict';
import { findRecords, isAdrDirFile } from '../../../../core/import/find-records';

describe('finding decision records', () => {
  it('finds the usual folders, also hidden ones, but no instructions or test data', () => {
    const records = ['.adr/0001-a.md', '.decisions/0001-a.md', 'api/.decisions/0002-b.md', 'docs/adr/0001-a.md'];
    const others = [
      'AGENTS.md',
      '.decisions/CLAUDE.md',
      'test/.decisions/0001-a.md',
      '.context/decisions/a.md',
      'plugin/skills/adr/SKILL.md',
      '.claude/commands/adr/write_adr_metadata.md',
      '.claude/skills/write-adr/contract.md',
    ];
    assert.deepEqual(findRecords([...others, ...records], new Map()), { records, problems: [] });
  });

  for (const text of ['notes/why', './notes/why/\n', '\uFEFFnotes\\why \r\n', 'notes/old/../why'])
    it(`reads ${JSON.stringify(text)} in .adr-dir, relative to that file`, () => {
      const records = ['api/notes/why/0001-a.md', 'api/notes/why/old/0002-b.md', 'api/notes/why/queue.md'];
      const others = ['notes/why/0001-a.md', 'api/notes/whynot/0001-a.md', 'api/notes/why/images/sources.md'];
      assert.deepEqual(findRecords([...others, ...records], new Map([['api/.adr-dir', text]])).records, records);
    });

  it('takes only numbered files if .adr-dir names its own folder', () => {
    const files = ['0001-a.md', 'CHANGELOG.md', 'blog/2024-01-01-news.md'];
    assert.deepEqual(findRecords(files, new Map([['.adr-dir', '.\n']])).records, ['0001-a.md']);
  });

  it('reports a folder that is missing or outside the project', () => {
    for (const text of ['notes', '../other/notes'])
      assert.match(findRecords(['a.md'], new Map([['.adr-dir', text]])).problems[0]?.reason ?? '', /no records there/);
  });

  it('ignores .adr-dir in tests and dependencies', () => {
    const files = ['.adr-dir', 'api/.adr-dir', 'tests/init/.adr-dir', 'node_modules/x/.adr-dir', 'my.adr-dir'];
    assert.deepEqual(files.filter(isAdrDirFile), ['.adr-dir', 'api/.adr-dir']);
  });
});
