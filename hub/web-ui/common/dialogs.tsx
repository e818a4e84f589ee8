/** Dialogs, and the operator actions that hide or redact an entry. These actions follow the same rules as `ctx hub`. */

import { useSignal } from '@preact/signals';
import type { ComponentChildren, JSX, RenderableProps, TargetedSubmitEvent } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { getErrorMessage } from '../../../core/base/errors';
import { formatUser } from '../../../core/model/entry/untrusted-text';
import type { EntryDetail } from '../../../core/model/protocol/web-api';
import * as state from '../state/state';
import { formatEntryCount, Icon } from './components';

export function Dialog({ title, children }: RenderableProps<{ readonly title: string }>): JSX.Element {
  const dialogRef = useRef<HTMLDialogElement>(null);
  useEffect(() => dialogRef.current?.showModal(), []);
  return (
    <dialog ref={dialogRef} aria-labelledby="asked" onClose={() => (state.dialog.value = undefined)}>
      <h2 id="asked">{title}</h2>
      {children}
    </dialog>
  );
}

export const CloseButton = ({ children = 'Close' }: { readonly children?: string }): JSX.Element => (
  <button type="button" onClick={(event) => event.currentTarget.closest('dialog')?.close()}>
    {children}
  </button>
);

interface ConfirmDialogProps {
  readonly title: string;
  readonly verb: string;
  /** Submits the form fields and returns a description of the result. */
  readonly send: (fields: Readonly<Partial<Record<string, string>>>) => Promise<ComponentChildren>;
}

/** A dialog that shows a form and then, once the form is submitted, shows the result. */
export function ConfirmDialog({ title, verb, send, children }: RenderableProps<ConfirmDialogProps>): JSX.Element {
  const result = useSignal<ComponentChildren>(undefined);
  const errorMessage = useSignal('');
  const isBusy = useSignal(false);

  const submit = async (event: TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    isBusy.value = true;
    errorMessage.value = '';
    try {
      result.value = await send(Object.fromEntries(new FormData(event.currentTarget) as Iterable<[string, string]>));
    } catch (error) {
      errorMessage.value = getErrorMessage(error);
    }
    isBusy.value = false;
  };

  return (
    <Dialog title={title}>
      {result.value === undefined ? (
        <form onSubmit={(event) => void submit(event)}>
          {children}
          <p role="alert">{errorMessage.value}</p>
          <div class="buttons">
            <CloseButton>Cancel</CloseButton>
            <button type="submit" class="primary" disabled={isBusy.value}>
              {verb}
            </button>
          </div>
        </form>
      ) : (
        <div role="status">
          {result.value}
          <div class="buttons">
            <CloseButton />
          </div>
        </div>
      )}
    </Dialog>
  );
}

function RedactDialog({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const { sequence, number = sequence, origin, id } = entry;
  const send = async (): Promise<JSX.Element> => {
    const {
      count,
      entry_count,
      copies = [],
      warning,
    } = await state.sendAdminRequest('mark', {
      mark: 'redacted',
      reason: '',
      of: { origin, id },
    });
    return (
      <>
        <p>Redacted {formatEntryCount(entry_count ?? count)}.</p>
        {warning === undefined ? null : <p>{warning}</p>}
        {copies.length === 0 ? null : (
          <p>
            These entries still contain a copy of its title or text:{' '}
            {copies.map((copy) => `#${copy.sequence} (${copy.origin})`).join(', ')}. Redact them too.
          </p>
        )}
        <p>
          Copies may remain in <code>.context</code> files, Git history, journals, backups and AI agent notes, as well
          as on clients that never reconnect.
        </p>
      </>
    );
  };
  return (
    <ConfirmDialog title={`Redact entry #${number}?`} verb="Redact" send={send}>
      <p class="notice">
        <b>If it contains a secret, rotate the secret first.</b> Someone may already have read it.
      </p>
      <p>All versions will be deleted from the hub and all connected projects. This cannot be undone.</p>
      <label>
        To confirm, type {number}
        <input name="number" required pattern={String(number)} inputMode="numeric" autocomplete="off" />
      </label>
    </ConfirmDialog>
  );
}

function UnhideAllDialog({ entry: { origin, id } }: { readonly entry: EntryDetail }): JSX.Element {
  const send = async (): Promise<JSX.Element> => {
    await state.sendAdminRequest('mark', { mark: 'shown', reason: '', of: { origin, id }, all_versions: true });
    return <p>Readers have all versions.</p>;
  };
  return (
    <ConfirmDialog title="Also unhide the earlier versions?" verb="Unhide all versions" send={send}>
      <p>Readers have the newest version. The earlier ones stay hidden, because the entry was edited after its hide.</p>
    </ConfirmDialog>
  );
}

async function unhide(entry: EntryDetail, without_notes: boolean): Promise<undefined> {
  const of = { origin: entry.origin, id: entry.id };
  const { still_hidden } = await state.sendAdminRequest('mark', { mark: 'shown', reason: '', of, without_notes });
  state.dialog.value = still_hidden === undefined ? undefined : <UnhideAllDialog entry={entry} />;
}

/** The notes on a version that stays hidden may quote it in other words. */
async function reviewAndUnhide(entry: EntryDetail): Promise<void> {
  const { notes, count } = await state.sendAdminRequest('unhide_notes', { of: { origin: entry.origin, id: entry.id } });
  if (count === 0) return unhide(entry, false);
  state.dialog.value = (
    <ConfirmDialog title="Unhide this entry?" verb="Unhide" send={({ show }) => unhide(entry, show === undefined)}>
      <p>An earlier version stays hidden, and may be quoted in these notes:</p>
      <ul>
        {notes.map(({ sequence, client, text }) => (
          <li key={sequence}>
            <b>{formatUser(client)}</b> <bdi>{text}</bdi>
          </li>
        ))}
        {count > notes.length ? <li>and {count - notes.length} more</li> : null}
      </ul>
      <label>
        <input type="checkbox" name="show" defaultChecked /> Show these notes to readers too
      </label>
    </ConfirmDialog>
  );
}

export function OperatorActions({ entry }: { readonly entry: EntryDetail }): JSX.Element {
  const { sequence, origin, id, flags } = entry;
  const isHidden = flags.includes('hidden');
  const hide = () => state.sendAdminRequest('mark', { mark: 'hidden', reason: '', of: { origin, id } });
  const setHidden = (): void => {
    // Keep the entry open after it disappears from the list, so that the operator can unhide it with one click.
    state.navigate(state.entryHref(sequence), true);
    (isHidden ? reviewAndUnhide(entry) : hide()).catch((error: unknown) => {
      state.dialog.value = (
        <Dialog title="Couldn’t update the entry">
          <p>{getErrorMessage(error)}</p>
          <CloseButton />
        </Dialog>
      );
    });
  };
  return (
    <>
      <button type="button" onClick={setHidden}>
        <Icon name="hide" />
        <span>{isHidden ? 'Unhide' : 'Hide'}</span>
      </button>
      <button type="button" onClick={() => (state.dialog.value = <RedactDialog entry={entry} />)}>
        <Icon name="redact" />
        <span>Redact…</span>
      </button>
    </>
  );
}
