/** An entry's replies, flags and answers, and the box for the next reply. */

import type { JSX, RenderableProps } from 'preact';
import { pluralize } from '../../base/units';
import { isVote } from '../../model/entry/entry';
import type { ConversationData, RemarkData } from '../page/page-data';
import { Printed } from './printed';
import { chooseStance, focusReplyBox, ReplyBox, type ReplyHost, STANCE_TITLES } from './reply-box';

export interface ConversationHost extends ReplyHost {
  readonly showAll: () => void;
  readonly erase: (remark: RemarkData) => void;
  /** Closes the questions that wait for the reader, or takes that back while `canUndoDone` is set. */
  readonly markDone: () => void;
  readonly canUndoDone?: boolean;
  /** Set for an operator, whose commands name a note by its number. */
  readonly showsNumbers?: boolean;
}

interface ConversationProps {
  readonly conversation: ConversationData;
  readonly host: ConversationHost;
}

const timeFormat = new Intl.DateTimeFormat('en-US', { dateStyle: 'medium', timeStyle: 'short' });

/** Done closes all of an entry's questions, whichever of them has the button. */
function nameDone({ remarks, question }: ConversationData): string {
  const count = remarks.filter(({ isAsking }) => isAsking).length + (question === undefined ? 0 : 1);
  return count > 1 ? `Done with all ${count}` : 'Done';
}

export const QuestionButtons = ({ conversation, host }: ConversationProps): JSX.Element => (
  <span class="question-buttons">
    {conversation.noReplyReason === undefined && (
      <button type="button" class="primary" onClick={focusReplyBox}>
        Reply…
      </button>
    )}
    {conversation.noReplyReason === undefined &&
      // "Mark as Done" would be taken for the next button, which closes only the question.
      conversation.stances.filter(isVote).map((stance) => (
        <button key={stance} type="button" class="secondary" onClick={() => chooseStance(stance)}>
          {STANCE_TITLES[stance]}
        </button>
      ))}
    <button type="button" class="secondary" onClick={host.markDone}>
      {host.canUndoDone === true ? 'Undo Done' : nameDone(conversation)}
    </button>
  </span>
);

interface RemarkProps {
  readonly remark: RemarkData;
  readonly footer?: JSX.Element | false;
}

/** @param children what follows the writer and the time */
export const Remark = ({ remark, footer, children }: RenderableProps<RemarkProps>): JSX.Element => (
  <div class={`remark${remark.isOpenFlag ? ' open-flag' : ''}${remark.isMarked ? ' marked' : ''}`}>
    <p class="writer">
      <span>
        <strong>{remark.summary}</strong>
        {remark.at && [' · ', <time key="at">{timeFormat.format(new Date(remark.at))}</time>]}
      </span>
      {children}
    </p>
    {remark.text && (
      <div class="text remark-text" dir="auto">
        <Printed node={remark.text} />
      </div>
    )}
    {footer}
  </div>
);

export function Conversation({ conversation, host }: ConversationProps): JSX.Element {
  const { key, heading, remarks, omitted, noReplyReason } = conversation;
  return (
    <section id="conversation" class="conversation" aria-label={remarks.length === 0 ? 'Replies' : heading}>
      {remarks.length > 0 && <h2>{heading}</h2>}
      {omitted > 0 && (
        <button type="button" class="quiet" onClick={host.showAll}>
          Show {pluralize(omitted, 'earlier note')}
        </button>
      )}
      {remarks.map((remark) => (
        <Remark
          key={remark.sequence}
          remark={remark}
          footer={remark.isAsking && <QuestionButtons conversation={conversation} host={host} />}
        >
          {host.showsNumbers && <span>note {remark.sequence}</span>}
          {remark.canErase && (
            <button
              type="button"
              class="quiet"
              aria-label={`Erase your ${remark.noun}`}
              onClick={() => host.erase(remark)}
            >
              Erase…
            </button>
          )}
        </Remark>
      ))}
      {noReplyReason === undefined ? (
        <ReplyBox key={key} host={host} stances={conversation.stances} />
      ) : (
        <p class="muted">
          <Printed node={noReplyReason} />
        </p>
      )}
    </section>
  );
}
