import { useState } from "preact/hooks";
import type { Job } from "./api/schema";
import { type Column, PolledList, RowLink } from "./data-table";
import { Dialog } from "./dialog";
import { ago, dateTime, pluralize } from "./format";
import { editedTextOf, Field, textOf, Check } from "./forms";
import { link, linkBack } from "./hash-router";
import { t, verbatim } from "./i18n";
import { live, useLive } from "./live";
import { Facts, ResourceHeading } from "./page-parts";
import { PayloadViewer } from "./payload-viewer";
import { usePolled } from "./polling";
import { Text, plainText } from "./text";
import { isRunOf, jobApi } from "./transaction-api";
import { TransactionRows } from "./transactions";

const POLL_INTERVAL_MS = 2_000;

/** Lists the scheduled jobs, or shows one. */
export function Jobs({ name }: { name: string }) {
  useLive();
  return name === "" ? <List /> : <JobPage key={name} name={name} />;
}

const schedule = (job: Job) => <><code><Text value={job.schedule} /></code><small class="below"><Text value={job.zone} /></small></>;

function nextRun({ next, parked }: Job) {
  if (parked) {
    return <span class="status bad">{t("parked by a restore")}</span>;
  }
  return next === null ? <span class="faint">{t("none")}</span> : <>{dateTime(Date.parse(next))}<small class="below">{t("in {duration}", { duration: ago(Date.parse(next) - Date.now()) })}</small></>;
}

function lastRun({ last, lastTransaction }: Job) {
  return last === null ? <span class="faint">{t("none")}</span> : <a href={link("transactions", lastTransaction)}>{dateTime(Date.parse(last))}</a>;
}

function List() {
  const [isCreating, setCreating] = useState(false);
  const { value: stalled } = usePolled("stalled runs", jobApi.stalledRuns, 0, POLL_INTERVAL_MS);
  const columns: Column<Job>[] = [
    {
      title: t("Job"),
      sort: "name",
      kind: "name",
      cell: (job) => <><RowLink href={link("jobs", job.name)} name={job.name} />{stalled?.some((run) => isRunOf(job.name, run)) && <span class="tag warn">{t("stalled")}</span>}</>,
    },
    { title: t("Schedule"), cell: schedule },
    { title: t("Target"), sort: "target", kind: "name", cell: (job) => <Text value={job.target} /> },
    { title: t("Next run"), sort: "next", cell: nextRun },
    { title: t("Last run"), sort: "last", cell: lastRun },
  ];
  return (
    <>
      <div class="title"><h1>{t("Jobs")}</h1></div>
      <PolledList total={(n) => pluralize(n, "job")} search={t("Find jobs")} noMatch={t("No job matches the search.")} read={jobApi.list} columns={columns} keyOf={(job) => job.name} empty={t("No jobs. A job calls a service or publishes a message on a schedule, and retries until it succeeds.")}>
        {live.canWrite && <button type="button" onClick={() => setCreating(true)}>{t("New job…")}</button>}
      </PolledList>
      {isCreating && <JobDialog job={null} close={() => setCreating(false)} />}
    </>
  );
}

function JobPage({ name }: { name: string }) {
  const [openDialog, setOpenDialog] = useState<"" | "delete" | "stop" | "run" | "skip">("");
  const [edited, setEdited] = useState<Job | null>(null);
  const { value, problem } = usePolled("job " + name, () => Promise.all([jobApi.find(name), jobApi.runs(name), jobApi.hasOpenRuns(name)]), 0, POLL_INTERVAL_MS);
  const job = value?.[0];
  const runs = value?.[1] ?? [];
  const hasOpenRuns = value?.[2] ?? false;
  const close = () => setOpenDialog("");
  const remove = async (fields: FormData) => {
    await jobApi.remove(name);
    if (fields.has("stopRuns")) {
      await jobApi.stopRuns(name, verbatim("its job was deleted"));
    }
    location.hash = linkBack("jobs");
  };
  return (
    <>
      <ResourceHeading name={name} up={linkBack("jobs")} upLabel={t("All jobs")}>
        {hasOpenRuns && live.canWrite && <button type="button" onClick={() => setOpenDialog("stop")}>{t("Stop runs…")}</button>}
        {job !== undefined && live.canWrite && (
          <>
            {job.parked && <button type="button" onClick={() => setOpenDialog("run")}>{t("Run…")}</button>}
            {job.parked && <button type="button" onClick={() => setOpenDialog("skip")}>{t("Skip…")}</button>}
            <button type="button" onClick={() => setEdited(job)}>{t("Edit…")}</button>
            <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>{t("Delete…")}</button>
          </>
        )}
      </ResourceHeading>
      {(problem !== "" || (value !== null && job === undefined)) && <p class="panel notice">{problem || t("This job does not exist.")}</p>}
      {job !== undefined && (
        <>
          <Facts values={{ [t("Schedule")]: schedule(job), [t("Target")]: <Text value={job.target} />, [t("Next run")]: nextRun(job), [t("Last run")]: lastRun(job) }} />
          <PayloadViewer title={t("Payload")} value={job.payload} encoding="text" />
          <h2>{t("Recent runs")}</h2>
          {runs.length === 0 ? <p class="panel notice">{t("No recent runs.")}</p> : <TransactionRows items={runs} />}
          {(openDialog === "run" || openDialog === "skip") && (
            <Dialog title={t("Resolve job {name}", { name: plainText(name) })} action={openDialog === "run" ? t("Run") : t("Skip")} danger close={close} run={() => jobApi.resolve(openDialog, name)}>
              <p>{t("It may have run after the backup. Look that up in your service first.")}</p>
            </Dialog>
          )}
          {openDialog === "delete" && (
            <Dialog title={t("Delete job {name}", { name: plainText(name) })} action={t("Delete")} danger close={close} run={remove}>
              <p>{t("It will not run again. A run that has started is retried until it succeeds, unless you stop it.")}</p>
              <Check label={t("Stop its unfinished runs")} name="stopRuns" on />
            </Dialog>
          )}
        </>
      )}
      {edited !== null && <JobDialog job={edited} hasOpenRuns={hasOpenRuns} close={() => setEdited(null)} />}
      {openDialog === "stop" && (
        <Dialog title={t("Stop the runs of {name}", { name: plainText(name) })} action={t("Stop")} danger close={close} run={() => jobApi.stopRuns(name, verbatim("stopped in the console"))}>
          <p>{t("The unfinished runs fail, and are not retried. The schedule stays.")}</p>
        </Dialog>
      )}
    </>
  );
}

function JobDialog({ job, hasOpenRuns = false, close }: { job: Job | null; hasOpenRuns?: boolean; close: () => void }) {
  const save = async (fields: FormData) => {
    const text = (field: string) => textOf(fields, field).trim();
    const name = job?.name ?? text("name");
    await jobApi.put(name, job, { schedule: text("schedule"), zone: text("zone"), target: text("target"), payload: editedTextOf(fields, "payload", job?.payload ?? "") });
    if (fields.has("stopRuns")) {
      await jobApi.stopRuns(name, verbatim("its job was changed"));
    }
    location.hash = link("jobs", name);
  };
  return (
    <Dialog title={job === null ? t("New job") : t("Edit job {name}", { name: plainText(job.name) })} action={t("Save")} close={close} run={save}>
      {job === null && <Field label={t("Name")} name="name" required />}
      <div class="pairs">
        <Field label={t("Schedule")} name="schedule" value={job?.schedule} required placeholder="30 2 * * *" note={t("Minute, hour, day, month and weekday, or one time: 2030-12-24T18:00:00Z")} />
        <Field label={t("Time zone")} name="zone" value={job?.zone ?? "UTC"} required suggestions={Intl.supportedValuesOf("timeZone")} />
      </div>
      <Field label={t("Target")} name="target" value={job?.target} required placeholder={verbatim("lb://billing/close-day")} />
      <Field label={t("Payload")} name="payload" value={job?.payload ?? "{}"} rows={5} />
      {hasOpenRuns && <Check label={t("Stop its unfinished runs, which keep their old target and payload")} name="stopRuns" />}
    </Dialog>
  );
}
