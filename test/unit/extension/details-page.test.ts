/** The extension's details page matches the manifest, and is packaged without links that VS Code can't follow. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { pathToFileURL } from 'node:url';

interface Manifest {
  readonly contributes: {
    readonly commands: readonly { readonly title: string }[];
    readonly configuration: readonly { readonly properties: object }[];
  };
}

const SOURCE = 'extension/README.md';
const page = fs.readFileSync(SOURCE, 'utf8');
const { contributes } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as Manifest;
const matches = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, match = '']) => match);

describe('the extension details page', () => {
  let forPackage: (markdown: string, source: string, hasRepository: boolean) => string;

  before(async () => {
    const script = pathToFileURL('scripts/build/extension-pages.mjs').href;
    ({ forPackage } = (await import(script)) as { forPackage: typeof forPackage });
  });

  it('mentions only commands that exist', () => {
    const titles = contributes.commands.map(({ title }) => title);
    const mentioned = matches(page, /(?:^\| \*\*|\*\*ctx Hub: )(.+?)\*\*/gm);
    assert.ok(mentioned.length > 0);
    assert.deepEqual(
      mentioned.filter((title) => !titles.includes(title)),
      [],
    );
  });

  it('lists every setting', () => {
    const settings = contributes.configuration.flatMap(({ properties }) => Object.keys(properties));
    assert.deepEqual(matches(page, /`(ctxHub\.[\w.]+)`/g), settings);
  });

  it('drops relative links and images when there is no repository', () => {
    const markdown = '![Feed](../feed.png)See [the guide](docs/a.md#b), [this](#top) and [that](https://example.org).';
    assert.equal(forPackage(markdown, SOURCE, false), 'See the guide, [this](#top) and [that](https://example.org).');
  });

  it('has a screenshot before its first heading, or else a drawing, and never both', () => {
    const readOpening = (hasRepository: boolean): string =>
      forPackage(page, SOURCE, hasRepository).split('\n## ')[0] ?? '';
    assert.deepEqual(readOpening(true).match(/!\[|```text|<!--/g), ['![']);
    assert.deepEqual(readOpening(false).match(/!\[|```text|<!--/g), ['```text']);
  });

  it('links to existing files from the repository root when there is a repository', () => {
    const targets = matches(forPackage(page, SOURCE, true), /\]\((.+?)\)/g);
    assert.ok(targets.length > 0);
    assert.deepEqual(
      targets.filter((target) => !fs.existsSync(target)),
      [],
    );
  });
});
