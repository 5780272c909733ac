# Ends the processes of a run whose supervisor was killed. The supervisor holds the other end of standard input, on
# which it says:
#   command PID          the command has been started
#   follow PID:START...  these processes belong to the run, with their children and sessions
#   stop N               the command has been asked to end, and is killed in N hundredths of a second
#   ended                no process of the run is left
# Arguments: the run's id; how long its processes may take to end, in hundredths of a second; "tied" if the kernel asks
# the command to end when the supervisor has died; "hidden" if /proc hides processes.
# It prints "gone" when the supervisor has died and no process of the run is left. In doubt it prints nothing.
trap '' HUP INT QUIT TERM PIPE
run=$1 patience=$2 tied=$3 hidden=$4

# The clock of /proc/uptime goes on while the machine is suspended. A leading zero would make the number octal.
now() {
    IFS=' .' read -r seconds hundredths _ < /proc/uptime
    now=$((seconds * 100 + 1$hundredths - 100))
}

# Sets start, parent, session and runs, or fails if the process cannot be read. The last bracket ends the name, which
# may have spaces and line breaks in it. The first thread of a process is a zombie also while its other threads run.
status() {
    stat=
    { while read -r line; do stat=$line; done < "/proc/$1/stat"; } 2> /dev/null
    set -- ${stat##*) }
    [ $# -ge 20 ] || return 1
    start=${20} parent=$2 session=$4 runs=yes
    case $1:${18} in [ZX]:[01]) runs= ;; esac
}

# Sets table to PID:START:PARENT:SESSION of all that run, and marked to the environments that have the run's id.
# A process that has ended since it was listed may have left a child that is not listed, so the list is read again.
# On a busy host that could go on for ever: then "again" stays set, and the table may lack a process.
read_table() {
    table= marked= listed=
    for _ in 1 2 3 4 5; do
        again= new= environments=
        for process in /proc/[0-9]*; do
            case $listed in *"$process "*) continue ;; esac
            new="$new$process " environments="$environments $process/environ"
        done
        listed=$listed$new
        marked="$marked $(grep -lsF -e "$run" /dev/null $environments)"
        # grep ends with 2 if it cannot read the environment of another user's process.
        if [ $? -gt 2 ]; then doubt='grep has failed'; fi
        for process in $new; do
            process=${process#/proc/}
            if status "$process" && [ -n "$runs" ]; then
                table="$table $process:$start:$parent:$session"
            else
                again=yes
            fi
        done
        [ -n "$again" ] || break
    done
}

# Sets processes to those of the run that are not known to have ended. A process is followed until it and its session
# have ended, also if it has lost its parent. Its start tells it from a later process with its id; 0 is an unknown one.
find_processes() {
    doubt= processes=' ' ours=' ' earlier=$followed followed=
    read_table
    for entry in $earlier; do
        process=${entry%:*}
        if status "$process"; then
            case ${entry#*:} in 0 | "$start") ;; *) continue ;; esac
            if [ -n "$runs" ]; then processes="$processes$process " followed="$followed $process:$start"; fi
        elif [ -e "/proc/$process" ] || kill -0 "$process" 2> /dev/null; then
            processes="$processes$process " followed="$followed $entry"
        fi
        ours="$ours$process "
    done
    case "$table " in *" $$:"*) ;; *) doubt='/proc cannot be read' ;; esac
    if [ "$hidden" = hidden ]; then doubt='/proc hides processes'; fi
    before=
    while [ "$processes" != "$before" ]; do
        before=$processes
        for entry in $table; do
            IFS=:
            set -- $entry
            unset IFS
            case $processes in *" $1 "*) continue ;; esac
            case $ours in
                *" $1 "* | *" $3 "* | *" $4 "*) ;;
                *) case $marked in *"/proc/$1/"*) ;; *) continue ;; esac ;;
            esac
            processes="$processes$1 " ours="$ours$1 " followed="$followed $1:$2"
        done
    done
    for entry in $earlier; do
        process=${entry%:*}
        case $processes in *" $process "*) continue ;; esac
        case $ours in *" $process "*) ;; *) continue ;; esac
        case "$table " in *":$process "*) followed="$followed $entry" && continue ;; esac
        if [ "$hidden" = hidden ] && kill -0 "-$process" 2> /dev/null; then
            # The id of the process group stands for its hidden members.
            processes="$processes-$process " followed="$followed $entry"
        elif [ -n "$again" ]; then
            followed="$followed $entry"
        fi
    done
}

command=none
followed=
kill_at=
while read -r word number; do
    case $word in
        command) command=$number followed=$number:0 ;;
        follow) followed=$number ;;
        stop)
            now
            kill_at=$((now + number))
            ;;
        ended) exit 0 ;;
    esac
done

now
end=$((now + patience))
if [ -n "$kill_at" ] && [ "$kill_at" -lt "$end" ]; then end=$kill_at; fi
# A supervisor that was killed before it could send the command's id may be starting it now.
starts_until=0
if [ "$command" = none ]; then starts_until=$((now + 100)); fi
# A process that is still there ten seconds after SIGKILL cannot be killed.
give_up=$((end + 1000))
asked=' '
if [ "$tied" = tied ]; then asked=" $command "; fi
reported=
overdue=

while find_processes; [ "$processes$again" != ' ' ] || [ "$now" -lt "$starts_until" ]; do
    now
    if [ "$now" -ge "$give_up" ]; then exit 1; fi
    if [ -z "$reported" ] && [ "$processes" != ' ' ]; then
        echo 'mandate: the supervisor was killed: ending its command' >&2
        reported=yes
    fi
    # A process that is found after the time is over still gets SIGTERM first, and SIGKILL in the next round.
    for process in $processes; do
        case $asked in
            *" $process "*) if [ "$now" -ge "$end" ]; then kill -KILL "$process"; fi ;;
            *)
                asked="$asked$process "
                kill -TERM "$process"
                ;;
        esac
    done 2> /dev/null
    # A process that starts another and ends, again and again, is caught only by a signal to its group.
    if [ -n "$overdue" ]; then for entry in $followed; do kill -KILL "-${entry%:*}"; done 2> /dev/null; fi
    if [ "$now" -ge "$end" ]; then overdue=yes; fi
    left=$((end - now))
    if [ "$left" -le 0 ] || [ "$left" -gt 5 ]; then left=5; fi
    sleep "0.0$left" 2> /dev/null || sleep 1
done
if [ -n "$doubt" ]; then
    echo "mandate: processes of the command may be left, because $doubt: the election ends with its TTL" >&2
    exit 1
fi
echo gone 2> /dev/null || true
