/** An organization whose mirrors have all lost the consent to guides loses it too, once, at the upgrade. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openFileEngine } from '../../../../hub/engine/file-engine';
import { hubCommand } from '../../../support/hub-log';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { unpackReleased } from '../../../support/released';

type ListName = 'mirrors' | 'organizations';

const readList = (folder: string, name: ListName): { guides?: boolean }[] =>
  (JSON.parse(fs.readFileSync(path.join(folder, `${name}.json`), 'utf8')) as Record<ListName, object[]>)[name];

function turnOnGuides(folder: string, name: ListName): void {
  const items = readList(folder, name).map((item) => ({ ...item, guides: true }));
  fs.writeFileSync(path.join(folder, `${name}.json`), JSON.stringify({ format: 1, [name]: items }));
}

const listConsents = (folder: string): (boolean | undefined)[] =>
  readList(folder, 'organizations').map(({ guides }) => guides);

async function open(folder: string): Promise<void> {
  await (await openFileEngine({ folder, warn: () => undefined })).close();
}

describe("an organization's consent to guides", () => {
  after(removeTempDirs);

  it('is dropped at the first start if no mirror has it, and not at a later one', async () => {
    const folder = unpackReleased('cfabd05').path('hub');
    turnOnGuides(folder, 'organizations');
    await open(folder);
    assert.deepEqual(listConsents(folder), [undefined]);

    turnOnGuides(folder, 'organizations');
    await open(folder);
    assert.deepEqual(listConsents(folder), [true]);
  });

  it('stays if its mirrors have it', async () => {
    const folder = unpackReleased('cfabd05').path('hub');
    for (const name of ['organizations', 'mirrors'] as const) turnOnGuides(folder, name);
    await open(folder);
    assert.deepEqual(listConsents(folder), [true]);
  });

  it('is dropped when such a backup is restored', async () => {
    const backup = unpackReleased('cfabd05').path('backup');
    turnOnGuides(backup, 'organizations');
    const folder = path.join(tempDir('ctx-restored'), 'data');
    succeeded(await hubCommand(folder, 'restore', backup, '--yes'));
    assert.deepEqual(listConsents(folder), [undefined]);
  });
});
