# shellcheck shell=bash disable=SC2154 # .ci/network sets the variables
# Measures the rate of `send` on several paths, and the pauses of a link when its path changes.

rounds=3
megabytes=2000

# Prints the median and the range of the numbers in a file.
spread() { sort -g "$1" | awk '{ n[NR] = $1 } END { printf "%.2f (%.2f to %.2f)", n[int((NR + 1) / 2)], n[1], n[NR] }'; }

# Times a whole command. Arguments: name of the path, options.
time_send() {
    local name=$1 begin=$EPOCHREALTIME
    shift
    at 2 send "$work/file" --to "$ipv4:$((port + 1))" "$@" >"$work/send.log" 2>&1 || fail "send has failed: $name"
    awk "BEGIN { print $megabytes * 8e-3 / ($EPOCHREALTIME - $begin) }" >>"$work/rate-$name"
    rm "$work/1/inbox/file"
}

measure_rates() {
    local name
    head -c "${megabytes}000000" /dev/urandom >"$work/file"
    start receive 1 receive --listen "$ipv4:$((port + 1))" --into "$work/1/inbox" --page 0
    await logged receive 'until interrupted'
    time_send warm-up
    for _ in $(seq "$rounds"); do
        rules
        time_send direct
        time_send tcp --tcp always
        interface_mtu 9000
        time_send jumbo
        interface_mtu 1500
        rules "$no_icmp"
        path_mtu 1400
        time_send 1400
        path_mtu 1500
        rules "$nat"
        time_send nat
    done
    stop receive
    rm "$work/file"
    for name in direct nat tcp 1400 jumbo; do
        paste "$work/rate-$name" "$work/rate-direct" | awk '{ print $1 / $2 }' >"$work/ratio"
        echo "send, $name: $(spread "$work/rate-$name") Gbit/s, ratio to direct $(spread "$work/ratio")"
    done
}

# Records the longest time between two messages at the reader, in the 6 s after a change. Arguments: name, command.
time_pause() {
    local name=$1 begin=$EPOCHREALTIME
    shift
    "$@"
    sleep 6
    awk -v begin="$begin" -v end="$EPOCHREALTIME" '
        $1 > begin && $1 - last > longest { longest = $1 - last }
        { last = $1 }
        END { print (end - last > longest ? end - last : longest) }' "$work/arrivals" >>"$work/pause-$name"
}

# Each round has a new connection, which begins with an MTU of 1,500.
measure_pauses() {
    local name message open=("$nat" "$no_icmp")
    message=$(head -c 15000 /dev/urandom | base64 -w 0)
    mkfifo "$work/messages" "$work/reader.log"
    echo | at 1 link write orders --lines >/dev/null 2>&1
    start source 1 link source orders --page 0 --listen "$ipv4:$port"
    command_at 1
    while echo "$message"; do sleep 0.02; done | "${line[@]}" link write orders --lines >/dev/null 2>&1 &
    running[writer]=$!
    stdbuf -oL cut -c 1 <"$work/reader.log" | while read -r _; do echo "$EPOCHREALTIME"; done >"$work/arrivals" &
    for _ in $(seq "$rounds"); do
        rules "${open[@]}"
        start sink 2 link sink "$ipv4:$port" orders --page 0
        await logged sink 'continuing at'
        [ -n "${running[reader]:-}" ] || start reader 2 link read orders --follow --lines
        sleep 8
        time_pause 'no change' true
        time_pause 'new mapping' forget_mappings
        time_pause 'MTU shrinks' path_mtu 1400
        time_pause 'UDP stops' rules "${open[@]}" "$no_udp"
        time_pause 'UDP returns' rules "${open[@]}"
        stop sink
        path_mtu 1500
    done
    stop reader writer source
    rm "$work/reader.log"
    for name in 'no change' 'new mapping' 'MTU shrinks' 'UDP stops' 'UDP returns'; do
        echo "link, $name: longest pause $(spread "$work/pause-$name") s"
    done
}

measure_rates
measure_pauses
