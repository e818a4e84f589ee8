/** `ctx hub link --from` reads repositories as people save them, or names the cause. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { parseRepositoryList, readRepositoryList } from '../../../../hub/commands/repository-list';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { QUIET_IO } from '../../../support/quiet-io';

const gitHubRepository = (id: number, server = 'https://github.com') => ({
  id,
  full_name: `acme/app-${id}`,
  html_url: `${server}/acme/app-${id}`,
  description: '[beta] {new} "quoted" ]\\ [',
  owner: { id: 65, login: 'acme' },
  visibility: 'private',
  default_branch: 'release}{1',
});

const gitLabProject = (server: string) => ({
  id: 20,
  path_with_namespace: 'acme/payments/billing',
  web_url: `${server}/acme/payments/billing`,
  namespace: { id: 72, parent_id: 7 },
  // A personal project also has an owner, whose ID isn't in the ID token.
  owner: { id: 1 },
  visibility: 'public',
  default_branch: null,
  ci_config_path: '',
});

const FIRST = gitHubRepository(1);
const SECOND = gitHubRepository(2);
const toJson = (value: unknown): string => JSON.stringify(value);
const PRETTY = `${JSON.stringify([FIRST, SECOND], undefined, 2)}\n`;

function readSaved(contents: string | Buffer) {
  const file = path.join(tempDir(), 'repositories.json');
  fs.writeFileSync(file, contents);
  return readRepositoryList(file, QUIET_IO);
}

describe('a list of repositories to link', () => {
  after(removeTempDirs);

  const formats = {
    'one array': PRETTY,
    'paginated arrays': `${toJson([FIRST])}${toJson([SECOND])}[]`,
    'slurped pages': toJson([[FIRST], [SECOND]]),
    'one object per line': `${toJson(FIRST)}\n${toJson(SECOND)}\n`,
    'objects without a separator': `${toJson(FIRST)}${toJson(SECOND)}`,
    'search results': toJson({ total_count: 2, items: [FIRST, SECOND] }),
    "an app's repositories": toJson([{ repositories: [FIRST] }, { repositories: [SECOND] }]),
    CRLF: PRETTY.replaceAll('\n', '\r\n'),
    'joined files with byte order marks': `\uFEFF${toJson(FIRST)}\r\n\uFEFF${toJson(SECOND)}\r\n`,
    'UTF-16LE': Buffer.from(`\uFEFF${PRETTY}`, 'utf16le'),
    'UTF-16BE': Buffer.from(`\uFEFF${PRETTY}`, 'utf16le').swap16(),
  };
  for (const [name, contents] of Object.entries(formats)) {
    it(`reads ${name}`, async () => {
      assert.deepEqual(
        (await readSaved(contents)).map(({ repository_id, owner_id, branch }) => [repository_id, owner_id, branch]),
        ['1', '2'].map((id) => [id, '65', 'release}{1']),
      );
    });
  }

  it("finds the issuer of each of GitHub's editions", () => {
    for (const [server, issuer] of [
      ['https://github.com', 'https://token.actions.githubusercontent.com'],
      ['https://acme.ghe.com', 'https://token.actions.acme.ghe.com'],
      ['https://git.example.org:8443', 'https://git.example.org:8443/_services/token'],
    ])
      assert.equal(parseRepositoryList(toJson(gitHubRepository(1, server)), 'Input')[0]?.issuer, issuer);
  });

  it('uses the immediate group of a GitLab project, wherever GitLab is installed', () => {
    for (const issuer of ['https://gitlab.com', 'https://example.org/gitlab']) {
      const ids = { owner_id: '72', repository_id: '20', repository: 'acme/payments/billing' };
      assert.deepEqual(parseRepositoryList(toJson(gitLabProject(issuer)), 'Input'), [
        { host: 'gitlab', issuer, ...ids, branch: undefined, workflow: undefined, isPublic: true, isListed: false },
      ]);
    }
  });

  it('reads 1,000 repositories of the size that GitHub returns, and no more', async () => {
    const list = Array.from({ length: 1_000 }, (_, index) => ({
      ...gitHubRepository(index + 1),
      urls: 'x'.repeat(6_000),
    }));
    assert.equal((await readSaved(toJson(list))).length, 1_000);
    assert.throws(() => parseRepositoryList(toJson(Array(1_001).fill(FIRST)), 'Input'), /more than 1000/);
  });

  const mistakes: readonly (readonly [name: string, text: string, message: RegExp])[] = [
    ['nothing', ' \n', /has no repositories/],
    ['an empty list', '[]', /has no repositories/],
    ['the table of gh repo list', 'acme/shop\tThe shop\tprivate\t2030-01-01T00:00:00Z\n', /not JSON.*gh api repos/],
    [
      'the JSON of gh repo list',
      toJson([{ id: 'R_kgDOAAAASg', nameWithOwner: 'acme/shop', owner: { id: 'O_kgDOAAAAQQ' } }]),
      /item 1 is not a repository.*"gh repo list" lacks/,
    ],
    ["the host's error", toJson(FIRST) + toJson({ message: 'Not Found' }), /item 2 is the error "Not Found"/],
    ['a truncated list', PRETTY.slice(0, -20), /not JSON/],
    ['an unclosed string', `"${'\\"'.repeat(200_000)}`, /not JSON/],
    ['UTF-16 without a byte order mark', Buffer.from(PRETTY, 'utf16le').toString(), /Save it as UTF-8/],
  ];
  for (const [name, text, message] of mistakes)
    it(`explains ${name}`, () =>
      assert.throws(() => parseRepositoryList(text, 'Input'), { code: 'bad_data', message }));
});
