/** Dialogs, and what operators do with an entry: hide it, or take back its text. Same rules as for `ctx hub …`. */
import { useSignal } from '@preact/signals';
import type { ComponentChildren, JSX, RenderableProps, TargetedSubmitEvent } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { WholeEntry } from '../../core/page';
import { messageOf } from '../../core/errors';
import { entriesIn, Icon } from './parts';
import * as state from './state';

export function Dialog({ title, children }: RenderableProps<{ readonly title: string }>): JSX.Element {
  const self = useRef<HTMLDialogElement>(null);
  useEffect(() => self.current?.showModal(), []);
  return (
    <dialog ref={self} aria-labelledby="asked" onClose={() => (state.dialog.value = undefined)}>
      <h2 id="asked">{title}</h2>
      {children}
    </dialog>
  );
}

export const Close = ({ children = 'Close' }: { readonly children?: string }): JSX.Element => (
  <button type="button" onClick={(event) => event.currentTarget.closest('dialog')?.close()}>
    {children}
  </button>
);

interface QuestionProps {
  readonly title: string;
  readonly verb: string;
  /** @param given the fields of the form, by name @returns what the hub answered, in words */
  readonly send: (given: Readonly<Partial<Record<string, string>>>) => Promise<ComponentChildren>;
}

/** A dialog that asks, and then shows the answer in the same place. */
export function Question({ title, verb, send, children }: RenderableProps<QuestionProps>): JSX.Element {
  const answer = useSignal<ComponentChildren>(undefined);
  const problem = useSignal('');
  const isBusy = useSignal(false);
  const submit = async (event: TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    isBusy.value = true;
    problem.value = '';
    try {
      answer.value = await send(Object.fromEntries(new FormData(event.currentTarget) as Iterable<[string, string]>));
    } catch (error) {
      problem.value = messageOf(error);
    }
    isBusy.value = false;
  };
  return (
    <Dialog title={title}>
      {answer.value === undefined ? (
        <form onSubmit={(event) => void submit(event)}>
          {children}
          <p role="alert">{problem.value}</p>
          <div class="buttons">
            <Close>Cancel</Close>
            <button type="submit" class="main" disabled={isBusy.value}>
              {verb}
            </button>
          </div>
        </form>
      ) : (
        <div role="status">
          {answer.value}
          <div class="buttons">
            <Close />
          </div>
        </div>
      )}
    </Dialog>
  );
}

function Redact({ entry: { sequence, origin, id } }: { readonly entry: WholeEntry }): JSX.Element {
  const send = async (): Promise<JSX.Element> => {
    const { count } = await state.order('mark', { mark: 'redacted', reason: '', of: { origin, id } });
    return (
      <>
        <p>Took back the text of {entriesIn(count)}.</p>
        <p>
          Not reached: <code>.context</code> files and their git history, journals, backups, what AI agents have noted,
          and readers that never connect again.
        </p>
      </>
    );
  };
  return (
    <Question title={`Take back the text of #${sequence}?`} verb="Take Back" send={send}>
      <p class="notice">
        <b>Change the secret first,</b> if it was one: somebody may have read it.
      </p>
      <p>The text disappears from the hub and from all connected projects, in all versions. This cannot be undone.</p>
      <label>
        To go on, type {sequence}
        <input name="number" required pattern={String(sequence)} inputMode="numeric" autocomplete="off" />
      </label>
    </Question>
  );
}

export function OperatorActions({ entry }: { readonly entry: WholeEntry }): JSX.Element {
  const { sequence, origin, id, flags } = entry;
  const isHidden = flags.includes('hidden');
  const setHidden = (): void => {
    // It leaves the lists, but stays open, so that one more click shows it again.
    state.go(state.entryHref(sequence), true);
    state
      .order('mark', { mark: isHidden ? 'shown' : 'hidden', reason: '', of: { origin, id } })
      .catch((error: unknown) => {
        state.dialog.value = (
          <Dialog title="Nothing was changed">
            <p>{messageOf(error)}</p>
            <Close />
          </Dialog>
        );
      });
  };
  return (
    <>
      <button type="button" onClick={setHidden}>
        <Icon name="hide" />
        <span>{isHidden ? 'Show' : 'Hide'}</span>
      </button>
      <button type="button" onClick={() => (state.dialog.value = <Redact entry={entry} />)}>
        <Icon name="redact" />
        <span>Redact…</span>
      </button>
    </>
  );
}
