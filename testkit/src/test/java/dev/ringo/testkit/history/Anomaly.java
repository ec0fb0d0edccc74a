package dev.ringo.testkit.history;

import dev.ringo.testkit.history.Register.Answer;
import dev.ringo.testkit.history.Register.Change;
import dev.ringo.testkit.history.Register.Changed;
import dev.ringo.testkit.history.Register.Read;
import dev.ringo.testkit.history.Register.RefusedAt;
import dev.ringo.testkit.history.Register.Request;
import dev.ringo.testkit.history.Register.SetIfVersion;
import dev.ringo.testkit.history.Register.Shown;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Predicate;

/** Changes that make any linearizable history wrong. */
enum Anomaly {
  /** A read returns a value that another change had replaced before the read began. */
  STALE_READ {
    @Override
    void into(Histories of) {
      of.changePair(
          (old, read) ->
              isRead(read)
                  && left(old).isPresent()
                  && of.isReplacedBefore(old, read, each -> left(each).isPresent()),
          (old, read) -> new Shown(left(old), version(old).getAsLong()));
    }
  },
  /** A read returns a value that was deleted before the read began. */
  RESURRECTION {
    @Override
    void into(Histories of) {
      of.changePair(
          (old, read) ->
              isRead(read)
                  && left(old).isPresent()
                  && of.isReplacedBefore(old, read, each -> left(each).isEmpty()),
          (old, read) -> new Shown(left(old), version(old).getAsLong()));
    }
  },
  /** A read returns nothing, although no deletion can have followed an earlier write. */
  LOST_WRITE {
    @Override
    void into(Histories of) {
      of.changePair(
          (write, read) ->
              isRead(read)
                  && left(write).isPresent()
                  && write.span().isBefore(read.span())
                  && of.all().stream()
                      .filter(each -> each.request() instanceof Change change && isDelete(change))
                      .allMatch(each -> each.span().isBefore(write.span())),
          (write, read) -> new Shown(Optional.empty(), 0));
    }
  },
  /** Two changes on the same expected version succeed. */
  LOST_UPDATE {
    @Override
    void into(Histories of) {
      of.copy(
          each ->
              each.request() instanceof SetIfVersion set
                  && set.expected() > 0
                  && version(each).isPresent(),
          won ->
              Operation.answered(
                  new SetIfVersion(((SetIfVersion) won.request()).expected(), "a second one"),
                  new Changed(version(won).getAsLong() + 1),
                  won.span()));
    }
  },
  /** A read returns a value with another version than that of its write. */
  DOUBLE_APPLY {
    @Override
    void into(Histories of) {
      of.changePair(
          (write, read) ->
              left(write).isPresent()
                  && shown(read).filter(is -> is.value().isPresent()).isPresent()
                  && !left(write).equals(shown(read).orElseThrow().value()),
          (write, read) -> new Shown(left(write), shown(read).orElseThrow().version()));
    }
  },
  /** A change is refused, but a read returns its value. */
  REFUSED_BUT_DONE {
    @Override
    void into(Histories of) {
      of.changePair(
          (refused, read) ->
              isRefused(refused)
                  && refused.request() instanceof SetIfVersion
                  && shown(read).filter(is -> is.value().isPresent()).isPresent(),
          (refused, read) ->
              new Shown(
                  ((SetIfVersion) refused.request()).after(), shown(read).orElseThrow().version()));
    }
  },
  /** A change is refused although the version is the expected one. */
  REFUSED_WITHOUT_REASON {
    @Override
    void into(Histories of) {
      of.change(
          each ->
              isRefused(each) && each.request() instanceof SetIfVersion set && set.expected() > 0,
          each -> new RefusedAt(((SetIfVersion) each.request()).expected()));
    }
  },
  /** A change is refused with a version that was replaced before the change began. */
  REFUSED_AT_THE_PAST {
    @Override
    void into(Histories of) {
      of.changePair(
          (old, refused) ->
              isRefused(refused)
                  && left(old).isPresent()
                  && of.isReplacedBefore(old, refused, each -> true),
          (old, refused) -> new RefusedAt(version(old).getAsLong()));
    }
  },
  /** A change is refused with a version that was written only after the change had ended. */
  REFUSED_AT_THE_FUTURE {
    @Override
    void into(Histories of) {
      of.changePair(
          (later, refused) ->
              isRefused(refused)
                  && left(later).isPresent()
                  && refused.span().isBefore(later.span()),
          (later, refused) -> new RefusedAt(version(later).getAsLong()));
    }
  },
  /** A change gets a lower version than an earlier one. */
  VERSION_FALLS {
    @Override
    void into(Histories of) {
      of.changePair(
          (before, after) ->
              version(before).isPresent()
                  && version(after).isPresent()
                  && before.span().isBefore(after.span()),
          (before, after) -> new Changed(Math.max(0, version(before).getAsLong() - 1)));
    }
  },
  /** A read returns a value that was never written. */
  FROM_NOWHERE {
    @Override
    void into(Histories of) {
      of.change(
          Anomaly::isRead,
          read -> new Shown(Optional.of("from nowhere"), shown(read).orElseThrow().version()));
    }
  };

  abstract void into(Histories of);

  /** Returns the history with such an anomaly somewhere, or empty if it has no place for one. */
  Optional<List<Operation<Request, Answer>>> into(
      List<Operation<Request, Answer>> history, Random random) {
    Histories possible = new Histories(history);
    into(possible);
    return possible.worse.isEmpty()
        ? Optional.empty()
        : Optional.of(possible.worse.get(random.nextInt(possible.worse.size())).get());
  }

  private static boolean isRead(Operation<Request, Answer> operation) {
    return shown(operation).isPresent();
  }

  private static boolean isDelete(Change change) {
    return change.after().isEmpty();
  }

  private static boolean isRefused(Operation<Request, Answer> operation) {
    return operation.answer().filter(is -> is instanceof RefusedAt).isPresent();
  }

  private static Optional<Shown> shown(Operation<Request, Answer> operation) {
    return operation.request() instanceof Read
        ? operation.answer().map(Shown.class::cast)
        : Optional.empty();
  }

  /** Returns the version of a change that was made. */
  private static OptionalLong version(Operation<Request, Answer> operation) {
    return operation.answer().isPresent() && operation.answer().get() instanceof Changed changed
        ? OptionalLong.of(changed.version())
        : OptionalLong.empty();
  }

  /** Returns the value that a change left. */
  private static Optional<String> left(Operation<Request, Answer> operation) {
    return version(operation).isPresent()
        ? ((Change) operation.request()).after()
        : Optional.empty();
  }

  private interface Worse {

    List<Operation<Request, Answer>> get();
  }

  private interface Pair<T> {

    T of(Operation<Request, Answer> one, Operation<Request, Answer> other);
  }

  private interface One<T> {

    T of(Operation<Request, Answer> one);
  }

  /** A history, and all wrong histories that one anomaly can make of it. */
  static final class Histories {

    private final List<Operation<Request, Answer>> history;
    private final List<Worse> worse = new ArrayList<>();

    private Histories(List<Operation<Request, Answer>> history) {
      this.history = history;
    }

    private List<Operation<Request, Answer>> all() {
      return history;
    }

    private boolean isReplacedBefore(
        Operation<Request, Answer> old,
        Operation<Request, Answer> other,
        Predicate<Operation<Request, Answer>> by) {
      return history.stream()
          .anyMatch(
              each ->
                  version(each).isPresent()
                      && by.test(each)
                      && version(each).getAsLong() > version(old).getAsLong()
                      && each.span().isBefore(other.span()));
    }

    private void changePair(Pair<Boolean> fits, Pair<Answer> answer) {
      for (Operation<Request, Answer> one : history) {
        change(each -> fits.of(one, each), each -> answer.of(one, each));
      }
    }

    private void change(One<Boolean> fits, One<Answer> answer) {
      for (int i = 0; i < history.size(); i++) {
        Operation<Request, Answer> was = history.get(i);
        int position = i;
        if (fits.of(was)) {
          worse.add(
              () -> {
                List<Operation<Request, Answer>> changed = new ArrayList<>(history);
                changed.set(
                    position, Operation.answered(was.request(), answer.of(was), was.span()));
                return changed;
              });
        }
      }
    }

    private void copy(One<Boolean> fits, One<Operation<Request, Answer>> replica) {
      for (Operation<Request, Answer> each : history) {
        if (fits.of(each)) {
          worse.add(
              () -> {
                List<Operation<Request, Answer>> longer = new ArrayList<>(history);
                longer.add(replica.of(each));
                return longer;
              });
        }
      }
    }
  }
}
